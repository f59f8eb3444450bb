package io.pinfold.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PropertyKeyTest {
    @ParameterizedTest
    @CsvSource({
        "pool/size,                 pool.size",
        "shop/origins/[/**],        shop.origins.[/**]",
        "limits[/v[0-9]/items]/max, limits[/v[0-9]/items].max",
        "a[b/c]/d[0]/e[f/g],        a[b/c].d[0].e[f/g]",
        "open[a/b,                  open[a.b",
        "close]/a/b[c/d,            close].a.b[c.d",
        "open[a/b[c/d],             open[a.b[c/d]"
    })
    void onlyASlashBetweenBalancedBracketsStays(String key, String name) {
        assertEquals(name, PropertyKey.nameOf(key));
    }
}
