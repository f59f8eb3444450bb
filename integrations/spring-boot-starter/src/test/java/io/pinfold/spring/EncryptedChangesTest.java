package io.pinfold.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EncryptedChangesTest {
    private static final Map<String, String> OLD = Map.of("user", "a", "token", "plain");
    private static final Map<String, String> NEW = Map.of("user", "b", "password", "{cipher}01");
    private static final List<String> NAMES = List.of("user", "token", "password");

    private final EncryptedChanges changes = new EncryptedChanges(OLD);

    @Test
    void onlyARefreshThatHasReadTheChangeReleasesIt() {
        changes.written(NAMES, NEW);

        changes.refreshed(OLD, NEW);
        assertEquals(OLD, changes.visible(NEW, OLD));

        changes.refreshed(NEW, NEW);
        assertEquals(NEW, changes.visible(NEW, OLD));
    }

    @Test
    void changeThatARefreshHasOvertakenAppliesAtOnce() {
        changes.refreshed(NEW, OLD);
        changes.written(NAMES, NEW);

        assertEquals(NEW, changes.visible(NEW, OLD));
    }

    @Test
    void laterPlainChangeAppliesAtOnce() {
        Map<String, String> plain = Map.of("user", "c");
        changes.written(NAMES, NEW);
        changes.written(NAMES, plain);

        assertEquals(plain, changes.visible(plain, OLD));
    }
}
