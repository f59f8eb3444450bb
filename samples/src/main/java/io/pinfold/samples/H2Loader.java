package io.pinfold.samples;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;

/** Loads the H2 database from {@code h2.jar} beside {@code pinfold.jar}, so that it is never on the class path of a server. */
final class H2Loader {
    private H2Loader() {}

    static Connection connect(String url) throws SQLException {
        URL ownJar = H2Loader.class.getProtectionDomain().getCodeSource().getLocation();
        try {
            // The loader stays open, because H2 loads classes for as long as it runs.
            ClassLoader loader =
                    new URLClassLoader(new URL[] {new URL(ownJar, "h2.jar")}, H2Loader.class.getClassLoader());
            Driver driver = Class.forName("org.h2.Driver", true, loader)
                    .asSubclass(Driver.class)
                    .getConstructor()
                    .newInstance();
            return driver.connect(url, new Properties());
        } catch (MalformedURLException | ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "This sample needs the H2 database. Put h2.jar beside " + ownJar.getPath(), e);
        }
    }
}
