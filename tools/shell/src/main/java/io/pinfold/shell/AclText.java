package io.pinfold.shell;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import java.util.ArrayList;
import java.util.List;

/** Access control lists as ZooKeeper's shell reads and prints them. Stateless. */
final class AclText {
    private static final String LETTERS = "cdrwa";
    private static final int[] BITS = {Acl.CREATE, Acl.DELETE, Acl.READ, Acl.WRITE, Acl.ADMIN};

    private AclText() {}

    /**
     * {@return the entries of a list such as {@code world:anyone:r,digest:bob:HASH:cdrwa}}
     *
     * @param path the znode that it is for
     */
    static List<Acl> parse(String path, String text) {
        List<Acl> entries = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            int first = entry.indexOf(':');
            int last = entry.lastIndexOf(':');
            if (first == last) {
                throw new BadArgumentsException(path, entry + " does not have the form scheme:id:perm");
            }
            int permissions = 0;
            for (char letter : entry.substring(last + 1).toCharArray()) {
                int known = LETTERS.indexOf(letter);
                if (known < 0) {
                    throw new BadArgumentsException(path, "Unknown perm type: " + letter + "; there are " + LETTERS);
                }
                permissions |= BITS[known];
            }
            entries.add(new Acl(permissions, entry.substring(0, first), entry.substring(first + 1, last)));
        }
        return entries;
    }

    /** {@return the letters of an entry's permissions} */
    static String letters(Acl entry) {
        String text = entry.toString();
        return text.substring(text.lastIndexOf(':') + 1);
    }
}
