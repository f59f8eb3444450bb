package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;

/** A page that gets what is new until the server ends its stream of events. */
final class OpenPage implements AutoCloseable {
    private final Socket socket;
    private volatile String text = "";
    private volatile boolean isOver;

    OpenPage(RawHttp http, String query, String cookie, String... headers) throws IOException {
        this.socket = http.sockets()
                .createSocket(http.address().getAddress(), http.address().getPort());
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        socket.getOutputStream()
                .write(("GET /console/api/" + query + " HTTP/1.1\r\nHost: localhost:"
                                + http.address().getPort() + "\r\n" + cookie + "\r\n" + more + "\r\n")
                        .getBytes(UTF_8));
        Thread reader = new Thread(this::read);
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        byte[] bytes = new byte[1 << 12];
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (InputStream in = socket.getInputStream()) {
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                all.write(bytes, 0, length);
                text = all.toString(UTF_8);
            }
        } catch (IOException e) {
            isOver = true; // the test closed it
        }
        isOver = true;
    }

    boolean shows(String what) {
        return text.contains(what);
    }

    boolean isOver() {
        return isOver;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    @Override
    public String toString() {
        return text;
    }
}
