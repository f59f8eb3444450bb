package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A stand-in for Maven Central's publisher API on the loopback interface. Like the real one, it validates and publishes a bundle
 * only after it has answered the request: each takes two requests for the status. It appends each change to a journal.
 */
final class PublisherApi implements AutoCloseable {
    static final String TOKEN = "dXNlcjpwYXNzd29yZA==";
    private static final String BASE = "/api/v1/publisher/";
    private static final String ID = "5d0b6a1e-0c52-4c0f-9d57-1f3c2a7be904";

    /** What goes wrong. */
    enum Fault {
        NONE,
        INVALID_BUNDLE,
        REFUSED_PUBLISHING,
        FAILED_PUBLISHING,
        ONE_GATEWAY_ERROR
    }

    private record Response(int status, String body) {}

    private final HttpServer server;
    private final Path journal;
    private volatile Fault fault = Fault.NONE;
    /** Only the server's single thread uses this field. */
    private String state = "";

    PublisherApi(Path journal) throws IOException {
        this.journal = journal;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(BASE, this::handle);
        server.start();
    }

    String uploadUrl() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + BASE + "upload";
    }

    void inject(Fault fault) {
        this.fault = fault;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String request = exchange.getRequestMethod() + " "
                    + exchange.getRequestURI().toString().substring(BASE.length());
            Response response =
                    ("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))
                            ? answer(request, body)
                            : new Response(401, "Invalid token");
            byte[] bytes = response.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status(), bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private Response answer(String request, String body) throws IOException {
        return switch (request) {
            case "GET published?namespace=io.pinfold&name=pinfold-bom&version=1.2.3" ->
                new Response(200, "{\"published\":" + state.equals("PUBLISHED") + "}");
            case "POST upload?name=pinfold-1.2.3&publishingType=USER_MANAGED" ->
                change(body.contains("name=\"bundle\""), "PENDING", new Response(201, ID));
            case "POST status?id=" + ID -> status();
            case "POST deployment/" + ID ->
                change(
                        state.equals("VALIDATED") && fault != Fault.REFUSED_PUBLISHING,
                        "PUBLISHING",
                        new Response(204, ""));
            case "DELETE deployment/" + ID -> change(state.equals("VALIDATED"), "DROPPED", new Response(204, ""));
            default -> new Response(404, "There is no " + request);
        };
    }

    private Response status() throws IOException {
        if (fault == Fault.ONE_GATEWAY_ERROR) {
            fault = Fault.NONE;
            return new Response(502, "Bad gateway");
        }
        String next = switch (state) {
            case "PENDING" -> fault == Fault.INVALID_BUNDLE ? "FAILED" : "VALIDATED";
            case "PUBLISHING" -> fault == Fault.FAILED_PUBLISHING ? "FAILED" : "PUBLISHED";
            default -> state;
        };
        String errors = state.equals("FAILED") ? "\"Missing signature\"" : "";
        Response response = new Response(200, "{\"deploymentState\": \"" + state + "\", \"errors\": [" + errors + "]}");
        return next.equals(state) ? response : change(true, next, response);
    }

    private Response change(boolean isAllowed, String next, Response response) throws IOException {
        if (!isAllowed) {
            return new Response(400, "The deployment cannot become " + next);
        }
        state = next;
        Files.writeString(journal, next + "\n", APPEND);
        return response;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
