import org.jspecify.annotations.NullMarked;

/** Servers, faults and foreign programs for tests of code that uses Pinfold. */
@NullMarked
module io.pinfold.testing {
    requires static org.jspecify;
    requires transitive io.pinfold.server;
    requires static org.junit.jupiter.api;
    requires static org.junit.jupiter.params;
    requires static org.junit.platform.commons;
    requires static org.junit.platform.launcher;
    requires org.slf4j;

    exports io.pinfold.testing;
    exports io.pinfold.testing.curator;
    exports io.pinfold.testing.junit;
    exports io.pinfold.testing.kit;
}
