package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class KnownDirectoriesTest {
    private final KnownDirectories directories = new KnownDirectories();

    @Test
    void oldPathsAreForgottenButTheirCommonParentIsNot() {
        int count = 3 * KnownDirectories.CAPACITY;
        for (int order = 0; order < count; order++) {
            use("/orders/" + order);
        }

        assertEquals(List.of(), missing("/orders/" + (count - 1)));
        assertEquals(List.of("/orders/0"), missing("/orders/0"));
    }

    @Test
    void onePathAloneIsNoReasonToExpectAnotherNewOne() {
        use("/locks/a");

        assertEquals(List.of(), missing("/locks/b"));
        assertEquals(List.of(), missing("/elections/b"));
    }

    private void use(String directory) {
        KnownDirectories.Prediction prediction = directories.predict(directory);
        if (prediction.missing().isEmpty()) {
            directories.used(prediction, true);
        } else {
            directories.confirmed(prediction);
        }
    }

    private List<String> missing(String directory) {
        return directories.predict(directory).missing();
    }
}
