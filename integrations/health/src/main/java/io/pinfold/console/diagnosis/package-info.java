/** Finds out what a path is used for, who is there, and what is wrong; for the console and the commands. */
package io.pinfold.console.diagnosis;
