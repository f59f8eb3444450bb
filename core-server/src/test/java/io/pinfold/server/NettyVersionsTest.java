package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.netty.util.Version;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What client and server use of Netty. The build runs this test, and a few with sockets, on each Netty that applications bring. */
class NettyVersionsTest {
    @Test
    void buildTestsTheVersionThatItNames() {
        String wanted = System.getProperty("pinfold.netty");
        Set<String> found = Version.identify().values().stream()
                .map(Version::artifactVersion)
                .collect(Collectors.toSet());

        assertEquals(Set.of(wanted), found);
    }

    @Test
    @Tag("slow")
    void everyUsedMemberExists() {
        List<JavaAccess<?>> used = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("io.pinfold").stream()
                        .<JavaAccess<?>>flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access ->
                                access.getTargetOwner().getPackageName().startsWith("io.netty"))
                        .toList();

        assertFalse(used.isEmpty());
        assertEquals(
                List.of(),
                used.stream()
                        .filter(access -> access.getTarget().resolveMember().isEmpty())
                        .map(JavaAccess::getDescription)
                        .toList());
    }
}
