package io.pinfold.server.kerberos;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * What a Kerberos principal is called in access control lists, by ZooKeeper's rules: the first part of its name as {@code auth_to_local}
 * translates it, then its host and its realm unless they are removed. A principal that no rule knows keeps its full name. Immutable.
 */
public final class PrincipalNames {
    /** The one rule that holds unless others are given: principals of the own realm keep the first part of their name. */
    public static final String DEFAULT_RULES = "DEFAULT";

    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern RULE = Pattern.compile("DEFAULT|RULE:\\[(?<parts>\\d+):(?<format>[^]]*)]"
            + "(?:\\((?<wanted>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?");
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d*)");

    private final String ownRealm;
    private final List<Rule> rules;
    private final boolean withHost;
    private final boolean withRealm;

    /**
     * Creates the names.
     *
     * @param ownRealm the default realm of this machine; empty if it has none
     * @param rules in the syntax of {@code auth_to_local} in Hadoop and ZooKeeper
     * @param withHost whether the host of a principal such as {@code hbase/host1@REALM} stays
     * @param withRealm whether the realm stays
     * @throws IllegalArgumentException if a rule is malformed; the message is the end of a sentence
     */
    public PrincipalNames(String ownRealm, String rules, boolean withHost, boolean withRealm) {
        this.ownRealm = ownRealm;
        this.rules = parse(rules);
        this.withHost = withHost;
        this.withRealm = withRealm;
    }

    /** {@return the identity of a principal; null for one of more than two parts, which ZooKeeper refuses} */
    public @Nullable String identity(String principal) {
        Matcher name = PRINCIPAL.matcher(principal);
        if (!name.matches()) {
            return null;
        }
        String host = name.group(2);
        String realm = name.group(3);
        String[] parts = host == null ? new String[] {realm, name.group(1)} : new String[] {realm, name.group(1), host};
        for (Rule rule : rules) {
            String local = rule.apply(parts, ownRealm);
            if (local != null) {
                boolean isSimple = local.indexOf('/') < 0 && local.indexOf('@') < 0;
                return isSimple
                        ? local + (withHost && host != null ? "/" + host : "") + (withRealm ? "@" + realm : "")
                        : principal;
            }
        }
        return principal;
    }

    private static List<Rule> parse(String text) {
        List<Rule> rules = new ArrayList<>();
        String rest = text.strip();
        while (!rest.isEmpty()) {
            Matcher rule = RULE.matcher(rest);
            if (!rule.lookingAt()) {
                throw new IllegalArgumentException(rest + " is not a valid rule");
            }
            rules.add(Rule.of(rule));
            rest = rest.substring(rule.end()).strip();
        }
        return List.copyOf(rules);
    }

    /**
     * One rule. Immutable.
     *
     * @param parts to how many parts of a name it applies; 0 for the default rule
     * @param format makes a text of them; {@code $0} is the realm
     * @param wanted what the text must look like; null for anything
     * @param from what is replaced in it; null for nothing
     * @param to what comes in its place
     * @param all whether each occurrence is replaced, not only the first
     */
    private record Rule(
            int parts,
            String format,
            @Nullable Pattern wanted,
            @Nullable Pattern from,
            String to,
            boolean all) {
        static Rule of(Matcher text) {
            String format = text.group("format");
            if (format == null) {
                return new Rule(0, "", null, null, "", false);
            }
            try {
                int parts = Integer.parseInt(text.group("parts"));
                PARAMETER.matcher(format).results().forEach(parameter -> {
                    String number = parameter.group(1);
                    if (number.isEmpty() || Integer.parseInt(number) > parts) {
                        throw new IllegalArgumentException(text.group() + " has no part " + parameter.group());
                    }
                });
                String to = text.group("to");
                return new Rule(
                        parts,
                        format,
                        pattern(text.group("wanted")),
                        pattern(text.group("from")),
                        to == null ? "" : to,
                        text.group("all") != null);
            } catch (PatternSyntaxException | NumberFormatException e) {
                throw new IllegalArgumentException(text.group() + " is malformed: " + e.getMessage(), e);
            }
        }

        private static @Nullable Pattern pattern(@Nullable String text) {
            return text == null ? null : Pattern.compile(text);
        }

        /** {@return the local name; null if the rule does not apply} */
        @Nullable
        String apply(String[] name, String ownRealm) {
            if (parts == 0) {
                return name[0].equals(ownRealm) ? name[1] : null;
            }
            if (name.length - 1 != parts) {
                return null;
            }
            String local = PARAMETER
                    .matcher(format)
                    .replaceAll(number -> Matcher.quoteReplacement(name[Integer.parseInt(number.group(1))]));
            if (wanted != null && !wanted.matcher(local).matches()) {
                return null;
            }
            if (from == null) {
                return local;
            }
            Matcher found = from.matcher(local);
            return all ? found.replaceAll(to) : found.replaceFirst(to);
        }
    }
}
