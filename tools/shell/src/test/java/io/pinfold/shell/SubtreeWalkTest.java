package io.pinfold.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.Stat;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SubtreeWalkTest extends ShellScene {
    private final List<String> entered = new ArrayList<>();

    /** The later subtree is deleted while the walk is in the first, so the walk can only know it from an earlier read. */
    @Test
    void laterSubtreesAreReadTogetherWithTheFirst() throws Exception {
        List<String> paths = List.of("/ahead", "/ahead/a", "/ahead/a/x", "/ahead/b", "/ahead/b/x", "/ahead/b/x/y");
        create(paths);

        walk("/ahead", "/ahead/a/x", () -> client.deleteRecursively("/ahead/b"));

        assertEquals(paths, entered);
    }

    @Test
    @Tag("slow")
    void treeThatExceedsTheReadAheadKeepsItsOrder() throws Exception {
        List<String> paths = new ArrayList<>(List.of("/wide"));
        for (int tenant = 100; tenant < 700; tenant++) {
            paths.add("/wide/" + tenant);
            for (int key = 10; key < 22; key++) {
                paths.add("/wide/" + tenant + "/" + key);
            }
            paths.add("/wide/" + tenant + "/21/deep");
        }
        create(paths);

        walk("/wide", "", () -> {});

        assertEquals(paths, entered);
    }

    private static void create(List<String> paths) {
        for (int from = 0; from < paths.size(); from += 1_000) {
            client.multi(paths.stream()
                    .skip(from)
                    .limit(1_000)
                    .map(path -> Op.create(path, null))
                    .toList());
        }
    }

    private void walk(String top, String pauseAt, Runnable action) throws Exception {
        SubtreeWalk.Visitor visitor = new SubtreeWalk.Visitor() {
            @Override
            public boolean enter(String path, Stat stat, int depth, boolean isLast) {
                entered.add(path);
                if (path.equals(pauseAt)) {
                    action.run();
                }
                return true;
            }

            @Override
            public int readAheadDepth() {
                return Integer.MAX_VALUE;
            }
        };
        new SubtreeWalk(client, visitor).from(top, Assertions::fail);
    }
}
