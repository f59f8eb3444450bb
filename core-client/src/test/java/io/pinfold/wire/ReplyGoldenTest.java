package io.pinfold.wire;

import static io.pinfold.wire.Hex.assertWritten;
import static io.pinfold.wire.Hex.reader;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.WatchEvent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The exact bytes of each part of a reply, in both directions. */
class ReplyGoldenTest {
    private final JuteWriter out = new JuteWriter();

    @Test
    void header() throws MalformedFrameException {
        String golden = "00000001 0000000000000007 ffffff9b";
        ReplyFieldCodec.writeHeader(out, 1, 7, ErrorCode.NO_NODE.number());
        assertWritten(golden, out);
        assertEquals(new ReplyHeader(1, 7, -101), ReplyHeader.read(reader(golden)));
    }

    @ParameterizedTest
    @EnumSource
    void headerWithEveryError(ErrorCode code) throws MalformedFrameException {
        String golden = "fffffffe 0000000100000002 " + number(code);
        ReplyFieldCodec.writeHeader(out, -2, 0x100000002L, code.number());
        assertWritten(golden, out);
        ReplyHeader header = ReplyHeader.read(reader(golden + "00000000"));
        assertEquals(new ReplyHeader(-2, 0x100000002L, code.number()), header);
        assertSame(code, header.code());
        byte[] bytes = Hex.bytes(golden);
        for (int length = 0; length < bytes.length; length++) {
            JuteReader in = new JuteReader(bytes, 0, length);
            assertThrows(MalformedFrameException.class, () -> ReplyHeader.read(in), "of " + length + " bytes");
        }
    }

    private static String number(ErrorCode code) {
        return switch (code) {
            case OK -> "00000000";
            case SYSTEM_ERROR -> "ffffffff";
            case RUNTIME_INCONSISTENCY -> "fffffffe";
            case DATA_INCONSISTENCY -> "fffffffd";
            case CONNECTION_LOSS -> "fffffffc";
            case MARSHALLING_ERROR -> "fffffffb";
            case UNIMPLEMENTED -> "fffffffa";
            case OPERATION_TIMEOUT -> "fffffff9";
            case BAD_ARGUMENTS -> "fffffff8";
            case NEW_CONFIG_NO_QUORUM -> "fffffff3";
            case RECONFIG_IN_PROGRESS -> "fffffff2";
            case NO_NODE -> "ffffff9b";
            case NO_AUTH -> "ffffff9a";
            case BAD_VERSION -> "ffffff99";
            case NO_CHILDREN_FOR_EPHEMERALS -> "ffffff94";
            case NODE_EXISTS -> "ffffff92";
            case NOT_EMPTY -> "ffffff91";
            case SESSION_EXPIRED -> "ffffff90";
            case INVALID_ACL -> "ffffff8e";
            case AUTH_FAILED -> "ffffff8d";
            case SESSION_MOVED -> "ffffff8a";
            case NOT_READ_ONLY -> "ffffff89";
            case EPHEMERAL_ON_LOCAL_SESSION -> "ffffff88";
            case NO_WATCHER -> "ffffff87";
            case REQUEST_TIMEOUT -> "ffffff86";
            case RECONFIG_DISABLED -> "ffffff85";
            case SESSION_CLOSED_REQUIRE_AUTH -> "ffffff84";
            case QUOTA_EXCEEDED -> "ffffff83";
            case THROTTLED -> "ffffff81";
        };
    }

    @Test
    void headerWithAnUnknownError() throws MalformedFrameException {
        ReplyHeader header = ReplyHeader.read(reader("00000001 0000000000000007 fffffc18"));
        assertEquals(-1000, header.err());
        assertSame(ErrorCode.SYSTEM_ERROR, header.code());
    }

    @Test
    void replyToACreate() {
        int frame = out.beginFrame();
        ReplyFieldCodec.writeHeader(out, 1, 7, 0);
        out.writeString("/a");
        out.endFrame(frame);
        assertWritten("00000016 | 00000001 0000000000000007 00000000 | 00000002 2f61", out);
    }

    @Test
    void event() throws MalformedFrameException {
        ReplyFieldCodec.writeEventFrame(out, WatchEvent.Type.NODE_CREATED, "/w/none", 0x55);
        String record = "00000001 00000003 00000007 \"/w/none\"";
        assertWritten("00000023 | ffffffff 0000000000000055 00000000 | " + record, out);
        WatcherEvent event = WatcherEvent.read(reader(record));
        assertEquals(new WatcherEvent(1, 3, "/w/none"), event);
        assertSame(WatchEvent.Type.NODE_CREATED, event.knownType());
    }

    @ParameterizedTest
    @CsvSource({
        "NODE_CREATED, 00000001",
        "NODE_DELETED, 00000002",
        "NODE_DATA_CHANGED, 00000003",
        "NODE_CHILDREN_CHANGED, 00000004"
    })
    void eventOfEveryType(WatchEvent.Type type, String number) throws MalformedFrameException {
        String golden = number + "00000003 00000003 2fc3a4";
        ReplyFieldCodec.writeEventFrame(out, type, "/\u00e4", 0x55);
        assertWritten("0000001f | ffffffff 0000000000000055 00000000 | " + golden, out);
        WatcherEvent event = WatcherEvent.read(reader(golden + "00"));
        assertEquals(new WatcherEvent(type.number(), WatcherEvent.CONNECTED, "/\u00e4"), event);
        assertSame(type, event.knownType());
        byte[] bytes = Hex.bytes(golden);
        for (int length = 0; length < bytes.length; length++) {
            JuteReader in = new JuteReader(bytes, 0, length);
            assertThrows(MalformedFrameException.class, () -> WatcherEvent.read(in), "of " + length + " bytes");
        }
    }

    @Test
    void eventOfAnUnknownType() throws MalformedFrameException {
        for (String type : List.of("00000009", "00000000", "ffffffff")) {
            assertNull(
                    WatcherEvent.read(reader(type + "00000003 00000001 \"/\"")).knownType());
        }
    }

    @Test
    void stat() throws MalformedFrameException {
        Stat stat = new Stat(0x101, 0x202, 0x303, 0x404, -1, -2, 7, 0x100000000000008L, 9, 10, 0xb0b);
        String golden = "0000000000000101 0000000000000202 0000000000000303 0000000000000404 ffffffff fffffffe 00000007"
                + "0100000000000008 00000009 0000000a 0000000000000b0b";
        ReplyFieldCodec.writeStat(out, stat);
        assertWritten(golden, out);
        assertEquals(FrameLimits.STAT_BYTES, out.size());
        assertEquals(stat, ReplyFieldCodec.readStat(reader(golden)));
        assertThrows(MalformedFrameException.class, () -> ReplyFieldCodec.readStat(new JuteReader(out.array(), 0, 67)));
    }

    @Test
    void openAcl() throws MalformedFrameException {
        String golden = "00000001 0000001f 00000005 \"world\" 00000006 \"anyone\"";
        ReplyFieldCodec.writeAcls(out, Acl.OPEN);
        ReplyFieldCodec.writeAcls(out, List.of(new Acl(31, "world", "anyone")));
        assertWritten(golden + golden, out);
        assertSame(Acl.OPEN, ReplyFieldCodec.readAcls(reader(golden)));
    }

    @Test
    void otherAcls() throws MalformedFrameException {
        check(List.of(), "00000000");
        check(Acl.READ_ONLY, "00000001 00000001 00000005 \"world\" 00000006 \"anyone\"");
        check(
                List.of(new Acl(31, "world", "anyone"), new Acl(2, "ip", "::1")),
                "00000002 0000001f 00000005 \"world\" 00000006 \"anyone\" 00000002 00000002 \"ip\" 00000003 \"::1\"");
    }

    private void check(List<Acl> acls, String golden) throws MalformedFrameException {
        out.reset();
        ReplyFieldCodec.writeAcls(out, acls);
        assertWritten(golden, out);
        assertEquals(acls, ReplyFieldCodec.readAcls(reader(golden)));
    }

    @Test
    void texts() throws MalformedFrameException {
        List<String> names = List.of("b", "", "a-0000000001");
        String golden = "00000003 00000001 \"b\" 00000000 0000000c \"a-0000000001\"";
        ReplyFieldCodec.writeStrings(out, names);
        assertWritten(golden, out);
        assertEquals(names, ReplyFieldCodec.readStrings(reader(golden)));
        assertEquals(List.of(), ReplyFieldCodec.readStrings(reader("ffffffff")));
        assertThrows(MalformedFrameException.class, () -> ReplyFieldCodec.readStrings(reader("00000001 ffffffff")));
    }

    @Test
    void identities() throws MalformedFrameException {
        List<AuthId> ids = List.of(new AuthId("ip", "::1"), new AuthId("digest", "bob"));
        String golden = "00000002 00000002 \"ip\" 00000003 \"::1\" 00000006 \"digest\" 00000003 \"bob\"";
        ReplyFieldCodec.writeAuthIds(out, ids);
        assertWritten(golden, out);
        assertEquals(ids, ReplyFieldCodec.readAuthIds(reader(golden)));
    }
}
