package io.pinfold.server.learner;

import java.io.IOException;

/** Another server answered that it does not take part. */
final class TakeoverRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    TakeoverRefusedException(String message) {
        super(message);
    }
}
