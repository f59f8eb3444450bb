package io.pinfold.sample;

import java.sql.SQLException;
import java.util.UUID;
import org.h2.tools.Server;

/** A database server on the loopback interface, with one empty database. */
record Database(String url, String user, String password, Runnable stop) {
    static Database startH2() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:" + UUID.randomUUID()
                + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
        return new Database(url, "sa", "", server::stop);
    }
}
