# Keeps the released tests compiling that only mention an internal class that has moved since.
