package io.pinfold.server.admin;

import static io.pinfold.server.admin.AdminHttpServer.now;
import static io.pinfold.server.admin.AdminHttpServer.response;
import static io.pinfold.server.admin.AdminHttpServer.text;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AttributeKey;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.server.storage.SharedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Gives the super user the snapshots and the log of this member: a list of them at {@link #PATH}, and pieces of each one below it. Also
 * tells who had a session, which the log does not know. Thread-safe.
 */
public final class FileDownload {
    /** Where the files are. */
    static final String PATH = "/files";

    private static final String USER = PATH + "/user";

    private static final String BYTES = "application/octet-stream";
    private static final int PIECE_BYTES = 4 << 20;

    /** The file that a connection read last. */
    private static final AttributeKey<String> LAST = AttributeKey.valueOf(FileDownload.class, "last");

    private final SharedFiles files;
    private final Operator.Login login;
    private final ConsoleProvider.People people;
    private final AdminHttpServer.Member member;
    private final Executor reader = AnswerThread.create();

    /**
     * Gives out the files of a data directory.
     *
     * @param people writes a line to the audit log for each file that somebody copies
     */
    public FileDownload(
            Path directory, AdminHttpServer.Member member, Operator.Login login, ConsoleProvider.People people) {
        this.people = people;
        this.member = member;
        this.files = new SharedFiles(directory);
        this.login = login;
    }

    /** {@return the answer to a request below {@link #PATH}} The request is valid until this returns. */
    CompletableFuture<FullHttpResponse> answer(ChannelHandlerContext context, HttpRequest request) {
        Operator operator = new Operator(context, request);
        if (!operator.isPrivate()) {
            return now(
                    HttpResponseStatus.FORBIDDEN,
                    "without TLS, files are served only to this machine; set admin.forceHttps, or use an SSH tunnel");
        }
        if (!operator.isSuperUser(login)) {
            return now(HttpResponseStatus.UNAUTHORIZED, "only the super user may read the files of this member");
        }
        if (!request.method().equals(HttpMethod.GET)) {
            return now(HttpResponseStatus.METHOD_NOT_ALLOWED, "only GET is allowed");
        }
        QueryStringDecoder query = new QueryStringDecoder(request.uri());
        if (query.path().equals(USER)) {
            String session =
                    query.parameters().getOrDefault("session", List.of("")).get(0);
            return session.matches("[0-9a-f]{1,16}")
                    ? member.ask((view, now) -> view.userOf(Long.parseUnsignedLong(session, 16)))
                            .thenApply(user -> response(
                                    HttpResponseStatus.OK, BYTES, (user + "\n").getBytes(StandardCharsets.UTF_8)))
                    : now(HttpResponseStatus.BAD_REQUEST, "the parameter session is not a valid session ID");
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    FullHttpResponse response = read(query);
                    if (response.status().equals(HttpResponseStatus.OK)
                            && !query.path().equals(PATH)) {
                        audit(context.channel(), operator, query.path());
                    }
                    return response;
                },
                reader);
    }

    /** Writes one line for a file, not for each of its pieces. */
    private void audit(Channel channel, Operator operator, String path) {
        if (!path.equals(channel.attr(LAST).getAndSet(path))) {
            AuditLine line = operator.did("readFile").with("file", path.substring(PATH.length() + 1));
            people.audit(AuditLine.Kind.SECURITY, line, AuditLine.Result.SUCCESS);
        }
    }

    private FullHttpResponse read(QueryStringDecoder query) {
        try {
            if (query.path().equals(PATH)) {
                String list = files.list().entrySet().stream()
                        .map(file -> file.getKey() + " " + file.getValue() + "\n")
                        .collect(Collectors.joining());
                return response(HttpResponseStatus.OK, BYTES, list.getBytes(StandardCharsets.UTF_8));
            }
            String from = query.parameters().getOrDefault("from", List.of("0")).get(0);
            if (!from.matches("\\d{1,18}")) {
                return text(HttpResponseStatus.BAD_REQUEST, "the parameter from is not a valid file offset");
            }
            String name = query.path().substring(PATH.length() + 1);
            return response(HttpResponseStatus.OK, BYTES, files.read(name, Long.parseLong(from), PIECE_BYTES));
        } catch (IllegalArgumentException e) { // its message quotes the URL
            return text(HttpResponseStatus.BAD_REQUEST, "the query is malformed");
        } catch (NoSuchFileException e) {
            return text(HttpResponseStatus.NOT_FOUND, "the file does not exist, or has been deleted");
        } catch (IOException e) {
            return text(HttpResponseStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
