package io.pinfold.console;

import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.admin.ConsoleProvider;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** Makes the consoles of all servers in these tests. A test that starts a server can give its logins another clock. */
public final class ClockedConsoleProvider implements ConsoleProvider {
    /** The clock of consoles that this thread opens. */
    static final ThreadLocal<LongSupplier> CLOCK = ThreadLocal.withInitial(() -> System::nanoTime);

    /** What the console that this thread opened last knows of its server. */
    static final ThreadLocal<Host> OPENED = new ThreadLocal<>();

    /** Changes how the consoles that this thread opens ask their member. */
    static final ThreadLocal<UnaryOperator<AdminHttpServer.Member>> MEMBER =
            ThreadLocal.withInitial(UnaryOperator::identity);

    /** Called by {@link java.util.ServiceLoader}. */
    public ClockedConsoleProvider() {}

    @Override
    public Console open(Host host) {
        OPENED.set(host);
        return new WebConsole(
                new Host(
                        host.info(),
                        MEMBER.get().apply(host.member()),
                        host.people(),
                        host.isWritable(),
                        host.isRemote()),
                CLOCK.get());
    }
}
