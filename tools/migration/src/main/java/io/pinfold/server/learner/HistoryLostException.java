package io.pinfold.server.learner;

import java.io.IOException;

/** The ensemble lacks a change that it had committed. */
final class HistoryLostException extends IOException {
    private static final long serialVersionUID = 1L;

    HistoryLostException(String message) {
        super(message);
    }
}
