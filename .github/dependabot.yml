version: 2

updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # Tests need older lines of Netty, Spring Boot and ZooKeeper, and several tools must run on JDK 17. Maintainers change those lines.
    ignore:
      - dependency-name: '*'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
    groups:
      netty: # apart from the rest, so that no other update delays its security fixes
        patterns: ['io.netty:*']
      others:
        patterns: ['*']
        exclude-patterns: ['io.netty:*']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly

  - package-ecosystem: docker
    directory: /tools/packaging/src/container
    schedule:
      interval: weekly
