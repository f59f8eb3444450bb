package io.pinfold.client;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.ArrayList;
import java.util.List;

/** The operations of a transaction, and the translation between the users' paths and the server's. Immutable. */
final class Transaction {
    private final Chroot chroot;
    /** With the users' paths. */
    private final List<Op> ops;

    private final Request.Multi request;

    /** @throws io.pinfold.BadArgumentsException if the access control list of a new znode is not known */
    Transaction(AsyncCalls calls, List<Op> ops) {
        this.chroot = calls.chroot();
        this.ops = List.copyOf(ops);
        this.request = new Request.Multi(
                this.ops.stream().map(op -> request(op, calls.core().rules())).toList());
    }

    private Request request(Op op, ChangeRules rules) {
        String path = chroot.toServer(op.path());
        if (op instanceof Op.Create create) {
            List<Acl> acl = rules.aclOf(create.path(), create.acl());
            return RequestCodec.create(path, create.data(), acl, create.mode(), create.ttlMillis());
        }
        if (op instanceof Op.Delete delete) {
            return new Request.Delete(path, delete.version());
        }
        if (op instanceof Op.SetData set) {
            return new Request.SetData(path, set.data(), set.version());
        }
        return new Request.Check(path, ((Op.Check) op).version());
    }

    Request request() {
        return request;
    }

    /** {@return the path that errors name for the whole transaction: that of its first change, which the caller must read} */
    String path() {
        for (Op op : ops) {
            if (!(op instanceof Op.Check)) {
                return op.path();
            }
        }
        return ops.isEmpty() ? ZnodePath.ROOT : ops.get(0).path();
    }

    /** {@return one result for each operation} */
    List<OpResult> results(JuteReader body) throws MalformedFrameException {
        List<OpResult> results = MultiReplyCodec.read(body);
        if (results.size() != ops.size()) {
            throw new MalformedFrameException(results.size() + " results of " + ops.size() + " operations");
        }
        List<OpResult> translated = new ArrayList<>(results.size());
        for (OpResult result : results) {
            if (result instanceof OpResult.Failed) {
                throw failure(results);
            }
            translated.add(
                    result instanceof OpResult.Created created
                            ? new OpResult.Created(chroot.toUser(created.path()), created.stat())
                            : result);
        }
        return List.copyOf(translated);
    }

    private TransactionFailedException failure(List<OpResult> results) throws MalformedFrameException {
        List<ErrorCode> codes = new ArrayList<>(results.size());
        int failed = -1;
        for (OpResult result : results) {
            ErrorCode code = result instanceof OpResult.Failed failure ? failure.code() : ErrorCode.OK;
            if (failed < 0 && code != ErrorCode.OK) {
                failed = codes.size();
            }
            codes.add(code);
        }
        if (failed < 0) {
            throw new MalformedFrameException("A transaction failed, but no operation did");
        }
        String path = ops.get(failed).path();
        return new TransactionFailedException(
                failed,
                codes,
                path,
                "The transaction changed nothing, because its operation " + (failed + 1) + " of " + ops.size()
                        + " failed: "
                        + ServerErrorMapper.of(request.ops().get(failed).opCode(), codes.get(failed), path)
                                .getMessage());
    }
}
