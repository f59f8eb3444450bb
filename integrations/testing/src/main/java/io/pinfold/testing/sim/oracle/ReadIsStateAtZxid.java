package io.pinfold.testing.sim.oracle;

import io.pinfold.ErrorCode;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/** A read returns the state at the zxid in the header of its reply. */
final class ReadIsStateAtZxid implements Invariant {
    @Override
    public void onEvent(SimEvent event, History history) {
        RequestRecord requestRecord = history.answered();
        if (requestRecord == null || requestRecord.header == null || requestRecord.connectionHistory.wild) {
            return;
        }
        State state = history.model().at(requestRecord.header.zxid());
        if (state == null || requestRecord.header.code() == requestRecord.connectionHistory.limitCode) {
            return;
        }
        try {
            check(requestRecord, state, requestRecord.header.code(), new JuteReader(requestRecord.body));
        } catch (MalformedFrameException e) {
            throw violation("the answer to " + requestRecord + " cannot be read: " + e.getMessage());
        }
    }

    private void check(RequestRecord requestRecord, State state, ErrorCode error, JuteReader body)
            throws MalformedFrameException {
        Request request = requestRecord.request;
        if (request instanceof Request.GetData read) {
            if (error == ErrorCode.OK) {
                ReplyBodyCodec.readData(body, (data, stat) -> {
                    requireData(requestRecord, state, read.path(), data, stat);
                    return stat;
                });
            } else {
                requireAbsent(requestRecord, state, read.path(), error);
            }
        } else if (request instanceof Request.Exists read) {
            if (error == ErrorCode.OK) {
                requireStat(requestRecord, state, read.path(), ReplyFieldCodec.readStat(body));
            } else if (error != ErrorCode.BAD_ARGUMENTS) {
                requireAbsent(requestRecord, state, read.path(), error);
            }
        } else if (request instanceof Request.GetChildren read) {
            if (error == ErrorCode.OK) {
                requireNames(requestRecord, state, read.path(), ReplyFieldCodec.readStrings(body));
            } else {
                requireAbsent(requestRecord, state, read.path(), error);
            }
        } else if (request instanceof Request.GetChildren2 read) {
            if (error == ErrorCode.OK) {
                requireListing(requestRecord, state, read, ReplyFieldCodec.readStrings(body));
                requireStat(requestRecord, state, read.path(), ReplyFieldCodec.readStat(body));
            } else {
                requireAbsent(requestRecord, state, read.path(), error);
            }
        } else {
            checkRest(requestRecord, state, error, body);
        }
    }

    private void checkRest(RequestRecord requestRecord, State state, ErrorCode error, JuteReader body)
            throws MalformedFrameException {
        Request request = requestRecord.request;
        if (request instanceof Request.GetAcl read) {
            if (error == ErrorCode.OK) {
                List<io.pinfold.Acl> acl = ReplyFieldCodec.readAcls(body);
                require(requestRecord, state.required(read.path()).acl.equals(acl), "the list is ", acl);
                requireStat(requestRecord, state, read.path(), ReplyFieldCodec.readStat(body));
            } else {
                requireAbsent(requestRecord, state, read.path(), error);
            }
        } else if (request instanceof Request.GetAllChildrenNumber read && error == ErrorCode.OK) {
            int count = body.readInt();
            require(requestRecord, count == state.descendants(read.path()), "descendants ", count);
        } else if (request instanceof Request.GetEphemerals read && error == ErrorCode.OK) {
            List<String> paths = ReplyFieldCodec.readStrings(body);
            TreeSet<String> expected = new TreeSet<>(state.ephemerals(requestRecord.connectionHistory.session));
            expected.removeIf(path -> !path.startsWith(read.prefix()));
            require(
                    requestRecord,
                    expected.equals(new TreeSet<>(paths)),
                    "ephemeral instead of " + expected + ' ',
                    paths);
        } else if (request instanceof Request.MultiRead batch && error == ErrorCode.OK) {
            List<ReadResult> results = MultiReplyCodec.readReads(body);
            require(requestRecord, results.size() == batch.ops().size(), "results ", results.size());
            for (int i = 0; i < results.size(); i++) {
                checkPart(requestRecord, state, batch.ops().get(i), results.get(i));
            }
        }
    }

    private void checkPart(RequestRecord requestRecord, State state, Request op, ReadResult result) {
        String path = op instanceof Request.GetData get ? get.path() : ((Request.GetChildren) op).path();
        if (result instanceof ReadResult.Data data) {
            requireData(requestRecord, state, path, data.data(), data.stat());
        } else if (result instanceof ReadResult.Children children) {
            requireNames(requestRecord, state, path, children.names());
        } else if (result instanceof ReadResult.Failed failed) {
            requireAbsent(requestRecord, state, path, failed.code());
        }
    }

    private void requireData(RequestRecord requestRecord, State state, String path, byte[] data, Stat stat) {
        if (!path.equals(State.CONFIG)) {
            require(
                    requestRecord,
                    present(requestRecord, state, path) && Arrays.equals(state.required(path).data, data),
                    "other data",
                    "");
            requireStat(requestRecord, state, path, stat);
        }
    }

    private void requireStat(RequestRecord requestRecord, State state, String path, Stat stat) {
        if (!path.equals(State.CONFIG)) {
            require(
                    requestRecord,
                    present(requestRecord, state, path)
                            && state.required(path).stat().equals(stat),
                    "",
                    stat);
        }
    }

    private void requireListing(
            RequestRecord requestRecord, State state, Request.GetChildren2 read, List<String> names) {
        present(requestRecord, state, read.path());
        if (!read.isPartial()) {
            requireNames(requestRecord, state, read.path(), names);
            return;
        }
        List<String> all = state.childrenByAge(read.path());
        int end = read.last().isEmpty() ? all.size() : all.indexOf(read.last()) + 1;
        require(requestRecord, names.equals(all.subList(Math.max(0, end - read.limit()), end)), "names ", names);
    }

    private void requireNames(RequestRecord requestRecord, State state, String path, List<String> names) {
        boolean same = present(requestRecord, state, path)
                && state.required(path).children.equals(new TreeSet<>(names))
                && names.size() == state.required(path).children.size();
        require(requestRecord, same, "names ", names);
    }

    private void requireAbsent(RequestRecord requestRecord, State state, String path, ErrorCode error) {
        require(requestRecord, error == ErrorCode.NO_NODE && state.node(path) == null, "", error);
    }

    private boolean present(RequestRecord requestRecord, State state, String path) {
        require(requestRecord, state.node(path) != null, "a znode that does not exist", "");
        return true;
    }

    /** Creates the message only for a violation. */
    private void require(RequestRecord requestRecord, boolean condition, String seen, Object what) {
        if (!condition) {
            throw violation(requestRecord + " was answered at 0x"
                    + Long.toHexString(requestRecord.header == null ? 0 : requestRecord.header.zxid()) + " with " + seen
                    + what);
        }
    }
}
