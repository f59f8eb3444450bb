package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class QueryTest {
    @Test
    void errorDoesNotQuoteAMalformedFormOrUrl() {
        assertMalformed(() -> Query.ofForm("login", "user=super&password=50%off"));
        assertMalformed(() -> Query.parse("znode?password=50%off", () -> true));
        assertMalformed(() -> Query.parse("50%off", () -> true));
    }

    private static void assertMalformed(Executable parsing) {
        assertEquals(
                "the request is not correctly URL-encoded",
                ErrorText.of(assertThrows(IllegalArgumentException.class, parsing)));
    }
}
