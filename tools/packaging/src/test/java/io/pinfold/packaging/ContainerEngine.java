package io.pinfold.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Sets up Podman and Docker Compose in a sandbox, with storage of their own, and builds the image. It needs no image registry. */
final class ContainerEngine {
    static final String BASE = "docker.io/library/debian:13-slim";

    private ContainerEngine() {}

    /** {@return a sandbox that has the image {@code pinfold}} The property {@code pinfold.images} keeps the layers for later runs. */
    static Sandbox start(Path dir) throws IOException, InterruptedException {
        Path home = Files.createDirectories(Path.of(System.getProperty("pinfold.images", dir + "/engine")));
        // Podman's defaults need systemd, a unified cgroup hierarchy and higher limits than a build machine may have.
        Path settings = Files.writeString(home.resolve("containers.conf"), """
                [containers]
                default_ulimits = ["nofile=20000:20000", "nproc=4096:4096"]
                log_driver = "k8s-file"
                [engine]
                runtime = "runc"
                cgroup_manager = "cgroupfs"
                events_logger = "file"
                tmp_dir = "HOME/tmp"
                [network]
                network_backend = "netavark"
                network_config_dir = "HOME/networks"
                """.replace("HOME", home.toString()));
        Path storage = Files.writeString(home.resolve("storage.conf"), """
                [storage]
                driver = "overlay"
                graphroot = "HOME/storage"
                runroot = "HOME/run"
                """.replace("HOME", home.toString()));
        Sandbox sandbox = new Sandbox(
                dir,
                Map.of(
                        "CONTAINERS_CONF",
                        settings.toString(),
                        "CONTAINERS_STORAGE_CONF",
                        storage.toString(),
                        "DISABLE_HC_SYSTEMD",
                        "true",
                        "DOCKER_HOST",
                        "unix:///run/podman.sock"),
                "podman",
                "debootstrap",
                "docker-compose",
                "chromium",
                "openssl",
                "helm");
        build(sandbox, dir.resolve("base"));
        sandbox.start("podman system service --time 0 $DOCKER_HOST");
        sandbox.retry("docker-compose ls");
        return sandbox;
    }

    /** The base image is a stand-in. Like this machine, the build trusts the local authorities and has Maven's downloads. */
    private static void build(Sandbox sandbox, Path base) throws IOException, InterruptedException {
        sandbox.runOnline("""
                if ! podman image exists IMAGE; then
                    debootstrap --variant=minbase trixie DIR
                    [ ! -d /usr/local/share/ca-certificates ] || cp -r /usr/local/share/ca-certificates DIR/usr/local/share/
                    tar -C DIR -c . | podman import - IMAGE
                    rm -r DIR
                fi
                """.replace("IMAGE", BASE).replace("DIR", base.toString()));
        sandbox.runOnline("podman build --format docker -t docker.io/library/pinfold"
                + " -f tools/packaging/src/container/Containerfile --pull-never --network=host"
                + " --volume '" + System.getProperty("pinfold.downloads") + ":/root/.m2/repository:O' .");
    }
}
