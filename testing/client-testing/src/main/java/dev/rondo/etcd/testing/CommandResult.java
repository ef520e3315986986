package dev.rondo.etcd.testing;

/**
 * The result of a program.
 *
 * @param code the exit code; 0 for success
 * @param output the standard output
 * @param complaints the standard error
 */
public record CommandResult(int code, String output, String complaints) {}
