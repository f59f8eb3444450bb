package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingLayersTest {
    private final SettingLayers layers = new SettingLayers();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=1 b=1                            | b=2 c=2            | a=1 b=2 c=2
            a[0]=1 a[1]=1 ab[0]=1 a.b=1        | a[0]=2             | a[0]=2 ab[0]=1 a.b=1
            a[0].x=1 a[0]/y=1 a[1].x=1         | a[0].x=2           | a[0].x=2
            a[0]=1 a[1]=1                      | a=2,3              | a=2,3
            a=1,1                              | a[0]=2             | a[0]=2
            a[0]=1 a[1]=1                      | a[1]=2             | a[0]=1 a[1]=2
            a[0].x=1 a[1].b[0]=1 a[1].b[1]=1   | a[1].b[0]=2        | a[0].x=1 a[1].b[0]=2
            pages[0]=1 pages[404]=1            | pages[0]=2         | pages[0]=2 pages[404]=1
            map[0]=1 map[one]=1                | map[0]=2           | map[0]=2 map[one]=1
            map[/v[0]]=1 map[/v[1]]=1          | map[/v[0]]=2       | map[/v[0]]=2 map[/v[1]]=1
            map[x][0]=1 map[x][1]=1 map[y][0]=1 | map[x][0]=2       | map[x][0]=2 map[y][0]=1
            """)
    void laterFileWinsAndReplacesListsButMergesMaps(String earlier, String later, String merged) {
        layers.addFile("earlier", settings(earlier));
        layers.addFile("later", settings(later));

        assertEquals(settings(merged), layers.values());
    }

    @Test
    void argumentOverridesOnlyItsElement() {
        layers.addFile("file", settings("a[0]=1 a[1]=1"));
        layers.addArguments(settings("a[0]=2"));

        assertEquals(settings("a[0]=2 a[1]=1"), layers.values());
    }

    /** Releases must read each other's lists, so never change this text. */
    @Test
    void listOfKeysHasItsStoredFormat() {
        String stored =
                "published-keys 1\n/shared.properties\nadmins[0]\nmail/größe\n/none\n/prod\nadmins[0]\n/\nregion\n";
        layers.addFile("shared.properties", settings("admins[0]=1 admins[1]=1 mail/größe=1"));
        layers.addFile("none", Map.of());
        layers.addFile("prod", settings("admins[0]=2"));
        layers.addArguments(settings("region=3"));

        assertEquals(stored, new String(layers.published().toBytes(), UTF_8));
        assertEquals(Optional.of(layers.published()), PublishedKeys.parse(stored.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "published-keys 1\n", "published-keys 1\nkey\n", "published-keys 2\n/file\nkey\n"})
    void otherDataIsNotAListOfKeys(String data) {
        assertEquals(Optional.empty(), PublishedKeys.parse(data.getBytes(UTF_8)));
    }

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new TreeMap<>();
        for (String setting : text.split(" ", -1)) {
            settings.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        return settings;
    }
}
