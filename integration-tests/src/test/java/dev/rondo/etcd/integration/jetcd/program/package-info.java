/**
 * Programs written for jetcd. Tests compile them against jetcd itself, and run the same classes on
 * both jars.
 */
package dev.rondo.etcd.integration.jetcd.program;
