package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.BadArgumentsException;
import io.pinfold.shell.Connector;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Copies the files of a running member, which gives them to the super user at its port for operators. Confined to one thread. */
final class RemoteFiles {
    /** The longest piece that a member sends. */
    private static final int PIECE_BYTES = 4 << 20;

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;

    private final URI server;
    private final HttpClient http;
    /** The identities that were not refused yet; the first one is used. */
    private final ArrayDeque<String> credentials = new ArrayDeque<>();

    private final Map<Long, String> users = new HashMap<>();

    private RemoteFiles(URI server, HttpClient http, List<String> identities) {
        this.server = server;
        this.http = http;
        for (String identity : identities) {
            String secret = identity.substring(identity.indexOf(':') + 1);
            credentials.add(Base64.getEncoder().encodeToString(secret.getBytes(UTF_8)));
        }
        if (credentials.isEmpty()) {
            credentials.add(""); // a certificate may be enough
        }
    }

    static RemoteFiles of(String url, Connector connector) throws IOException {
        URI server = parse(url);
        if (!server.getScheme().equalsIgnoreCase("https")
                && !InetAddress.getByName(server.getHost()).isLoopbackAddress()) {
            throw new BadArgumentsException(
                    null,
                    url + " would get the password of the super user without TLS; use https://, or an SSH tunnel and"
                            + " http://localhost");
        }
        HttpClient.Builder http = HttpClient.newBuilder().connectTimeout(PATIENCE);
        TlsConfig tls = connector.tls();
        if (tls != null) {
            try (ReloadingSslContext context = ReloadingSslContext.forClient(tls)) {
                http.sslContext(context.javaContext());
            }
        }
        return new RemoteFiles(server, http.build(), connector.identities());
    }

    private static URI parse(String url) {
        try {
            URI server = new URI(url);
            if (server.getHost() != null && url.matches("(?i)https?:.*")) {
                return server;
            }
        } catch (URISyntaxException e) {
            // the message is the same
        }
        throw new BadArgumentsException(
                null, "--server needs the URL of an admin port, such as https://one.example:8080, not " + url);
    }

    /**
     * Copies all files into an empty directory.
     *
     * @throws NoSuchFileException if the server deleted one meanwhile
     */
    void copy(Path directory) throws IOException {
        for (String line : new String(get(""), UTF_8).lines().toList()) {
            if (!line.matches("\\S+ \\d{1,18}")) {
                throw malformedAnswer();
            }
            int space = line.indexOf(' ');
            copy(line.substring(0, space), Long.parseLong(line.substring(space + 1)), directory);
        }
    }

    /** The end of a log file tells which transactions are in front of it, so it must not be newer than they are. */
    private void copy(String name, long size, Path directory) throws IOException {
        Path target = directory.resolve(Path.of(name).getFileName());
        target.toFile().deleteOnExit(); // also after Ctrl-C
        try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
            file.setLength(size);
            for (long from = (size - 1) / PIECE_BYTES * PIECE_BYTES; from >= 0; from -= PIECE_BYTES) {
                file.seek(from);
                file.write(get("/" + name + "?from=" + from)); // without the zeros at its end
            }
        }
    }

    /** {@return the address and the identities of a session's client, as far as the member knows them} */
    String userOf(long session) throws IOException {
        String known = users.get(session);
        if (known == null) {
            known = new String(get("/user?session=" + Long.toHexString(session)), UTF_8).strip();
            users.put(session, known);
        }
        return known;
    }

    private IOException malformedAnswer() {
        return new IOException(server + " sent a malformed answer. Is it the admin port of a Pinfold server?");
    }

    private byte[] get(String path) throws IOException {
        HttpResponse<byte[]> answer = send(path);
        while (answer.statusCode() == UNAUTHORIZED && credentials.size() > 1) {
            credentials.remove();
            answer = send(path);
        }
        if (answer.statusCode() == NOT_FOUND && !path.isEmpty()) {
            throw new NoSuchFileException(path);
        }
        if (answer.statusCode() != OK) {
            String remedy = answer.statusCode() == UNAUTHORIZED
                    ? "; say who you are with --auth-file FILE or --tls-cert FILE"
                    : "";
            throw new IOException(server + " refuses: " + new String(answer.body(), UTF_8).strip() + remedy);
        }
        return answer.body();
    }

    private HttpResponse<byte[]> send(String path) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(server.resolve("/files" + path)).timeout(PATIENCE);
        if (!credentials.element().isEmpty()) {
            request.header("Authorization", "Basic " + credentials.element());
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (ProtocolException e) { // its message quotes the answer
            throw malformedAnswer();
        } catch (IOException e) {
            throw new IOException(server + " cannot be reached: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the files of " + server + " were copied");
        }
    }
}
