package io.pinfold.shell;

import io.pinfold.client.PinfoldClient;
import io.pinfold.tls.TlsConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Knows from the command line which servers to use, and how. Confined to the thread that runs the command. */
public interface Connector {
    /** {@return the options of the command line that say that} */
    default CommandSpec options() {
        return CommandSpec.forAnnotatedObject(this);
    }

    /** {@return the connect string of the command line} */
    String servers();

    /**
     * {@return a client that has a session and its identities}
     *
     * @param name the name of the client in the log
     * @param servers another connect string, or null for that of the command line
     * @param isReadOnly whether a server without a quorum will do
     */
    PinfoldClient connect(String name, @Nullable String servers, boolean isReadOnly);

    /**
     * {@return a client of the servers of the command line, for a command that itself keeps to their request limit} A connector whose
     * clients limit the length of requests overrides this.
     *
     * @param name the name of the client in the log
     */
    default PinfoldClient connectForLongRequests(String name) {
        return connect(name, null, false);
    }

    /** {@return what TLS to use with the servers; null for none} */
    default @Nullable TlsConfig tls() {
        return null;
    }

    /** {@return who uses the servers, as {@code digest:user:password}} */
    default List<String> identities() {
        return List.of();
    }
}
