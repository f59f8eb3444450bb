import org.jspecify.annotations.NullMarked;

/** Distributed locks, semaphores and periodic jobs, with fencing tokens and reports of lost leases; and rate limiters. */
@NullMarked
@SuppressWarnings("module") // the modules named in the qualified export are built later
module io.pinfold.locks {
    requires static org.jspecify;
    requires transitive io.pinfold.client;
    requires org.slf4j;

    exports io.pinfold.locks;
    exports io.pinfold.locks.format to
            io.pinfold.console,
            io.pinfold.health;
}
