package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.locks.SemaphoreModel.Defect;
import io.pinfold.locks.SemaphoreModel.Kind;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SemaphoreModelTest {
    private static Optional<String> explore(int callers, String sizes, String kinds, Defect defect) {
        return new SemaphoreModel(
                        callers,
                        Stream.of(sizes.split(" ")).map(Integer::valueOf).toList(),
                        Stream.of(kinds.split(" ")).map(Kind::valueOf).toList(),
                        defect)
                .explore();
    }

    @ParameterizedTest
    @CsvSource({"5, 3, SINGLE", "4, 3, SINGLE PAIR CURATOR", "3, 2 3, SINGLE", "3, 0 2, SINGLE", "3, 1 2, SINGLE PAIR"})
    void everyInterleavingKeepsThePromises(int callers, String sizes, String kinds) {
        assertEquals(Optional.empty(), explore(callers, sizes, kinds, Defect.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "COUNTS_BEFORE_THE_LISTING, 3, 2, SINGLE, no room left",
        "KEEPS_THE_COUNT_OF_A_FORMER_SIZE, 3, 2 1, SINGLE, size exceeded",
        "PASSES_A_PAIR, 3, 3, SINGLE PAIR, overtaken",
        "MISSES_AN_EVENT, 3, 2, SINGLE, lost wake-up"
    })
    void defectIsFound(Defect defect, int callers, String sizes, String kinds, String violation) {
        String found = explore(callers, sizes, kinds, defect).orElse("nothing");

        assertTrue(found.startsWith(violation), found);
    }
}
