package io.pinfold.internal;

import io.pinfold.ErrorCode;

/** Words for the messages of recipes about an operation that the server has refused. Stateless. */
public final class RefusalText {
    private RefusalText() {}

    /**
     * {@return the end of a sentence about the operation} A full server answers with the code of a timeout, whose name
     * would mislead.
     *
     * @param code the code of the operation
     */
    public static String of(ErrorCode code) {
        return code == ErrorCode.NO_ROOM
                ? "failed, because the server's disk is full or it has reached its data limit or another limit"
                : "failed with " + code;
    }
}
