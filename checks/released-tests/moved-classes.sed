# Keeps the released tests compiling that only mention an internal class that has moved since.
s/CompletableFuture<Integer> childVersion(String path)/CompletableFuture<Versions> versions(String path)/
s/request(() -> childVersions.getOrDefault(path, 0))/request(() -> new Versions(0, childVersions.getOrDefault(path, 0)))/
# Three tests need an item that stays held. A delay of an hour is now stored in the background, so they would fail only at times.
s/\(next([a-z]*)\.nack(Duration\.\)ofHours(1))/\1ofMinutes(1))/
