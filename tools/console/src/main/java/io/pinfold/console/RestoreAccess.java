package io.pinfold.console;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;

/**
 * Who can restore the copy of a subtree. {@code pinfold restore} is an ordinary client, so the ACL of each parent must permit it to create
 * the children. Immutable.
 *
 * @param who the users who can
 * @param path the znode whose ACL keeps the others out; empty if anyone can
 */
record RestoreAccess(Who who, String path) {
    private static final Pattern SEQUENTIAL = Pattern.compile("\\d{10}$");

    /** The users who can restore a copy, the widest group first. The super user always can. */
    enum Who {
        ANYONE,
        VIEWER,
        OTHER_USER,
        SUPER_USER
    }

    /**
     * {@return who can restore some znodes}
     *
     * @param parentAcl the ACL of the existing znode above the first one
     * @param stored the znodes of the copy, parents first
     */
    static RestoreAccess of(Viewer viewer, List<Acl> parentAcl, List<ZnodeState> stored) {
        RestoreAccess access = new RestoreAccess(Who.ANYONE, "");
        if (stored.isEmpty()) {
            return access;
        }
        Map<String, List<ZnodeState>> children =
                stored.stream().collect(Collectors.groupingBy(node -> ZnodePath.parent(node.path())));
        access = access.and(viewer, ZnodePath.parent(stored.getFirst().path()), parentAcl, Acl.CREATE);
        for (ZnodeState node : stored) {
            int needed = needed(node, children.getOrDefault(node.path(), List.of()));
            access = access.and(viewer, node.path(), ExportView.visibleAcl(viewer, node), needed);
        }
        return access;
    }

    /** To advance a sequence counter, a restore also creates and deletes a temporary child. */
    private static int needed(ZnodeState node, List<ZnodeState> children) {
        if (children.isEmpty() && node.kind() != NodeKind.PERSISTENT) {
            return 0;
        }
        boolean hasCounter = node.childrenCreated() > children.size()
                || children.stream()
                        .anyMatch(child -> SEQUENTIAL.matcher(child.path()).find());
        return hasCounter ? Acl.CREATE | Acl.DELETE : children.isEmpty() ? 0 : Acl.CREATE;
    }

    /** {@return the users among these who also have some permissions on a znode} */
    private RestoreAccess and(Viewer viewer, String znode, List<Acl> acl, int permissions) {
        return IntStream.of(Acl.CREATE, Acl.DELETE)
                .filter(permission -> (permissions & permission) != 0)
                .mapToObj(permission -> new RestoreAccess(whoMay(viewer, acl, permission), znode))
                .reduce(this, (one, other) -> other.who.compareTo(one.who) > 0 ? other : one);
    }

    private static Who whoMay(Viewer viewer, List<Acl> acl, int permission) {
        if (viewer.authorizer().permits(acl, permission, List.of())) {
            return Who.ANYONE;
        }
        if (acl.stream().noneMatch(entry -> (entry.permissions() & permission) != 0)) {
            return Who.SUPER_USER;
        }
        return viewer.may(permission, acl) ? Who.VIEWER : Who.OTHER_USER;
    }

    /** Writes the field {@code restorer}. */
    void write(JsonGenerator json) {
        json.writeObjectPropertyStart("restorer");
        json.writeStringProperty("who", who.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        json.writeStringProperty("path", path);
        json.writeEndObject();
    }
}
