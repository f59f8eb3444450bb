package io.pinfold.internal.core;

/** Whether the application has given its client an ACL provider. Recipes find it among the shared objects of the runtime. */
public enum AclChoice {
    /** It has not, so a recipe may choose safer ACLs than the open one. */
    DEFAULT,
    /** It has, even if that provider opens every znode. */
    EXPLICIT
}
