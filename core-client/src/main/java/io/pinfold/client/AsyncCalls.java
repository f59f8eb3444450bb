package io.pinfold.client;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.BadArgumentsException;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import io.pinfold.WatchMode;
import io.pinfold.WatcherType;
import io.pinfold.ZnodePath;
import io.pinfold.client.PendingCall.Decoder;
import io.pinfold.client.session.WatchRequest;
import io.pinfold.internal.core.CallInternals;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous calls of a client: translates paths, checks arguments, and marks the calls that are safe to repeat. Thread-safe;
 * immutable.
 *
 * @param core the client
 * @param chroot translates the paths
 * @param owner the session to which the calls are bound, if any: they run in it or fail
 * @param completions completes the futures
 * @param events calls the watchers
 */
record AsyncCalls(
        ClientCore core,
        Chroot chroot,
        @Nullable LiveSession owner,
        CallbackExecutor completions,
        CallbackExecutor events)
        implements AsyncClient, CallInternals {
    /** Servers store the TTL in five bytes. */
    private static final Duration LONGEST_TTL = Duration.ofMillis((1L << 40) - 1);

    private static final Duration LONGEST_RECONFIG = Duration.ofMinutes(10);

    AsyncCalls(ClientCore core, Chroot chroot, CallbackExecutor completions, CallbackExecutor events) {
        this(core, chroot, null, completions, events);
    }

    /** {@return the calls that the client makes itself, which complete on its I/O thread} */
    AsyncCalls direct(@Nullable LiveSession session) {
        return new AsyncCalls(core, chroot, session, CallbackExecutor.DIRECT, events);
    }

    @Override
    public CompletableFuture<Created> create(String path, byte @Nullable [] data, CreateOptions options) {
        return checked(() -> {
            checkPath(path, options.mode().isSequential());
            core.rules().check(new Op.Create(path, data, options.acl(), options.mode(), ttlMillis(path, options)));
            if (options.guarded() || options.parents()) {
                return new CompoundCreate(this, path, data, options).start();
            }
            List<Acl> acl = core.rules().aclOf(path, options.acl());
            return call(path, creation(path, data, acl, options), this::readCreated)
                    .start();
        });
    }

    private static long ttlMillis(String path, CreateOptions options) {
        Duration ttl = options.ttl();
        if (ttl.compareTo(LONGEST_TTL) > 0) {
            throw illegal(path, "cannot have a time to live of " + ttl + "; servers accept 34 years at most");
        }
        if (options.mode().hasTtl() ? ttl.toMillis() <= 0 : !ttl.isZero()) {
            throw illegal(path, "cannot be created as " + options.mode() + " with a time to live of " + ttl);
        }
        return options.mode().hasTtl() ? ttl.toMillis() : -1;
    }

    Request creation(String path, byte @Nullable [] data, List<Acl> acl, CreateOptions options) {
        return RequestCodec.create(
                chroot.toServer(path), data, acl, options.mode(), options.ttl().toMillis());
    }

    Created readCreated(JuteReader body) throws MalformedFrameException {
        return ReplyBodyCodec.readCreated(body, (made, stat) -> new Created(chroot.toUser(made), stat));
    }

    @Override
    public CompletableFuture<Void> delete(String path, int version) {
        return send(path, at -> {
            core.rules().check(new Op.Delete(path, version));
            return call(path, new Request.Delete(at, version), body -> null);
        });
    }

    @Override
    public CompletableFuture<Void> deleteGuaranteed(String path) {
        return checked(() -> new GuaranteedDelete(this, checkPath(path, false)).start());
    }

    @Override
    public CompletableFuture<Optional<Stat>> exists(String path, @Nullable Watcher watcher) {
        return send(
                path,
                at -> read(path, new Request.Exists(at, watcher != null), AsyncCalls::readExisting)
                        .ifMissing(Optional.empty())
                        .watching(oneShot(WatchRequest.Kind.EXISTS, at, watcher)));
    }

    static Optional<Stat> readExisting(JuteReader body) throws MalformedFrameException {
        return Optional.of(ReplyFieldCodec.readStat(body));
    }

    @Override
    public CompletableFuture<Node> get(String path, @Nullable Watcher watcher) {
        return send(
                path,
                at -> read(path, new Request.GetData(at, watcher != null), nodeAt(path))
                        .watching(oneShot(WatchRequest.Kind.DATA, at, watcher)));
    }

    private static Decoder<Node> nodeAt(String path) {
        return body -> ReplyBodyCodec.readData(body, (data, stat) -> new Node(path, data, stat));
    }

    @Override
    public CompletableFuture<Stat> set(String path, byte @Nullable [] data, int version) {
        return send(path, at -> {
            core.rules().check(new Op.SetData(path, data, version));
            return call(path, new Request.SetData(at, data, version), ReplyFieldCodec::readStat);
        });
    }

    @Override
    public CompletableFuture<Children> children(String path, @Nullable Watcher watcher) {
        Decoder<Children> listing =
                body -> ReplyBodyCodec.readChildren(body, (names, stat) -> new Children(path, names, stat));
        return send(
                path,
                at -> read(path, new Request.GetChildren2(at, watcher != null), listing)
                        .watching(oneShot(WatchRequest.Kind.CHILDREN, at, watcher)));
    }

    @Override
    public <T> CompletableFuture<T> childrenUpTo(
            String path, String last, int limit, BiFunction<List<String>, Stat, T> result) {
        Decoder<T> listing = body -> ReplyBodyCodec.readChildren(body, result);
        return send(path, at -> read(path, new Request.GetChildren2(at, false, limit, last), listing));
    }

    private @Nullable WatchRequest oneShot(WatchRequest.Kind kind, String serverPath, @Nullable Watcher watcher) {
        return watcher == null ? null : new WatchRequest(kind, serverPath, new WatcherAdapter(this, watcher));
    }

    @Override
    public CompletableFuture<Integer> countDescendants(String path) {
        return send(path, at -> read(path, new Request.GetAllChildrenNumber(at), JuteReader::readInt));
    }

    @Override
    public CompletableFuture<List<String>> ephemerals(String prefix) {
        if (prefix == null || !prefix.startsWith("/")) {
            return CompletableFuture.failedFuture(illegal(prefix, "does not start with '/'"));
        }
        Decoder<List<String>> paths = body ->
                ReplyFieldCodec.readStrings(body).stream().map(chroot::toUser).toList();
        return read(prefix, new Request.GetEphemerals(chroot.prefixToServer(prefix)), paths)
                .start();
    }

    @Override
    public CompletableFuture<List<Acl>> getAcl(String path) {
        Decoder<List<Acl>> entries = body -> ReplyBodyCodec.readAcl(body, (acl, stat) -> acl);
        return send(path, at -> read(path, new Request.GetAcl(at), entries));
    }

    @Override
    public CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aclVersion) {
        requireNonNull(acl, "acl");
        return send(path, at -> call(path, new Request.SetAcl(at, acl, aclVersion), ReplyFieldCodec::readStat));
    }

    @Override
    public CompletableFuture<Void> sync(String path) {
        return send(path, at -> read(path, new Request.Sync(at), body -> null));
    }

    @Override
    public CompletableFuture<List<OpResult>> multi(List<Op> ops) {
        requireNonNull(ops, "ops");
        return checked(() -> {
            ops.forEach(this::check);
            Transaction transaction = new Transaction(this, ops);
            return call(transaction.path(), transaction.request(), transaction::results)
                    .start();
        });
    }

    @Override
    public CompletableFuture<Optional<List<OpResult>>> multiOnce(List<Op> ops, String markers) {
        return multiOnce(ops, markers, Map.of());
    }

    @Override
    public CompletableFuture<Optional<List<OpResult>>> multiOnce(
            List<Op> ops, String markers, Map<String, Stat> expected) {
        return checked(() -> {
            ops.forEach(this::check);
            return new ExactlyOnceTransaction(this, ops, checkPath(markers, false), expected).start();
        });
    }

    private void check(Op op) {
        checkPath(op.path(), op instanceof Op.Create create && create.mode().isSequential());
        core.rules().check(op);
    }

    @Override
    public CompletableFuture<List<ReadResult>> multiRead(List<ReadOp> reads) {
        return checked(() -> {
            List<Request> requests = reads.stream().map(this::request).toList();
            String path = reads.isEmpty() ? ZnodePath.ROOT : reads.get(0).path();
            return read(path, new Request.MultiRead(requests), body -> readResults(requests.size(), body))
                    .start();
        });
    }

    private Request request(ReadOp read) {
        String at = chroot.toServer(checkPath(read.path(), false));
        return read instanceof ReadOp.GetData ? new Request.GetData(at, false) : new Request.GetChildren(at, false);
    }

    private static List<ReadResult> readResults(int wanted, JuteReader body) throws MalformedFrameException {
        List<ReadResult> results = MultiReplyCodec.readReads(body);
        if (results.size() != wanted) {
            throw new MalformedFrameException(results.size() + " results of " + wanted + " reads");
        }
        return results;
    }

    @Override
    public CompletableFuture<List<AuthId>> whoAmI() {
        return read(ZnodePath.ROOT, Request.WhoAmI.INSTANCE, ReplyFieldCodec::readAuthIds)
                .start();
    }

    @Override
    public CompletableFuture<Subscription> watch(String path, WatchMode mode, Watcher watcher) {
        requireNonNull(mode, "mode");
        requireNonNull(watcher, "watcher");
        WatchRequest.Kind kind =
                mode == WatchMode.PERSISTENT ? WatchRequest.Kind.PERSISTENT : WatchRequest.Kind.RECURSIVE;
        return send(path, at -> {
            WatcherAdapter adapter = new WatcherAdapter(this, watcher);
            // A target of its own, which equals no other: two subscriptions with one watcher both get each event.
            WatchRequest request = new WatchRequest(kind, at, adapter::onEvent);
            Subscription watch = () -> {
                adapter.close();
                core.submit(() -> core.forget(core.session().removePersistent(request)));
            };
            return read(path, new Request.AddWatch(at, mode.flag()), body -> watch)
                    .watching(request);
        });
    }

    @Override
    public CompletableFuture<Void> removeWatcher(String path, Watcher watcher) {
        requireNonNull(watcher, "watcher");
        return checked(() -> {
            String at = chroot.toServer(checkPath(path, false));
            CompletableFuture<Void> done = new CallbackFuture<>(completions);
            core.submit(() -> {
                core.forget(core.session().removeOneShot(at, new WatcherAdapter(this, watcher)));
                completions.execute(() -> done.complete(null));
            });
            return done;
        });
    }

    @Override
    public CompletableFuture<Boolean> isWatched(String path, WatcherType type) {
        return send(
                path,
                at -> read(path, new Request.CheckWatches(at, type.number()), body -> true)
                        .ifRefused(ErrorCode.NO_WATCHER, false));
    }

    /** Changes the members; new ones copy all data before the answer. */
    CompletableFuture<Node> reconfigure(
            @Nullable String joining, @Nullable String leaving, @Nullable String members, long version) {
        String path = "/zookeeper/config";
        return call(path, new Request.Reconfig(joining, leaving, members, version), nodeAt(path))
                .until(core.environment().nanoTime() + LONGEST_RECONFIG.toNanos())
                .start();
    }

    @Override
    public CompletableFuture<Void> addAuth(String scheme, byte[] credentials) {
        requireNonNull(scheme, "scheme");
        requireNonNull(credentials, "credentials");
        PendingCall<Void> call = read(ZnodePath.ROOT, new Request.Auth(0, scheme, credentials.clone()), body -> null);
        if (call.fits(call)) {
            core.submit(() -> core.session().authenticate(call));
        }
        return call;
    }

    /** {@return a call that is not sent yet} */
    <T> PendingCall<T> call(String path, Request request, Decoder<T> decoder) {
        return new PendingCall<>(core, completions, path, request, decoder).ownedBy(owner);
    }

    /** {@return a call that is not sent yet, and that is safe to repeat} */
    private <T> PendingCall<T> read(String path, Request request, Decoder<T> decoder) {
        return call(path, request, decoder).repeatable();
    }

    /** Checks the path, and sends the call that the function makes for the server's path. */
    private <T> CompletableFuture<T> send(String path, Function<String, PendingCall<T>> call) {
        return checked(() -> call.apply(chroot.toServer(checkPath(path, false))).start());
    }

    /** A refused argument fails the future, like every other failure of a call. */
    private static <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (BadArgumentsException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    /** {@return the path, if it is valid with the counter that the server appends to a sequential one} */
    private static String checkPath(String path, boolean isSequential) {
        String problem = ZnodePath.problem(isSequential && path != null ? path + '1' : path);
        if (problem != null) {
            throw illegal(path, problem);
        }
        return path;
    }

    private static BadArgumentsException illegal(@Nullable String path, String problem) {
        return new BadArgumentsException(path, "The path \"" + path + "\" " + problem);
    }
}
