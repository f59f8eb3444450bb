package io.pinfold.internal.text;

/** The advice in the client's messages that only a Java program can follow. Stateless. */
public final class JavaAdvice {
    private JavaAdvice() {}

    /** {@return a message for an operator, who uses a command or the console} It may quote a message of the client. */
    public static String removeFrom(String message) {
        return message.replace(", or use CreateOptions.withParents()", "")
                .replace(". Its identities come from addAuth, SASL and its certificate; whoAmI() lists them", "")
                .replace("Raise the limit with ClientBuilder.maxReplyBytes, or store", "Store");
    }
}
