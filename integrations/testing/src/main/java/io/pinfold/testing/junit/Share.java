package io.pinfold.testing.junit;

/** The tests that share an ensemble. Immutable. */
public enum Share {
    /**
     * One ensemble for all tests of a class and its nested classes. Between two tests its faults end, and the
     * clients of the test are closed; znodes stay. The tests therefore run one at a time.
     */
    PER_CLASS,
    /** A new ensemble for each test. */
    PER_METHOD
}
