import org.jspecify.annotations.NullMarked;

/** Leader election with terms, and observers of leaders. */
@NullMarked
module io.pinfold.election {
    requires static org.jspecify;
    requires transitive io.pinfold.client;
    requires static jdk.jfr;
    requires static micrometer.core;
    requires org.slf4j;

    exports io.pinfold.election;
    exports io.pinfold.election.micrometer;
}
