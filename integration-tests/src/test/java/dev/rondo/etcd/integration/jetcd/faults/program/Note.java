package dev.rondo.etcd.integration.jetcd.faults.program;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One thing that the program has seen.
 *
 * @param name the same on all clients; notes with the same {@link #actor} are in order
 * @param step when the call was started
 * @param text the result or the failure, without what differs between runs, such as revisions
 * @param detail for the reader of a failed test only
 */
public record Note(
    String name, Topic topic, RoundStep step, CallState state, String text, String detail) {
  /** Whether and how a call has ended. */
  public enum CallState {
    SUCCEEDED,
    FAILED,
    /** The program has stopped waiting. */
    PENDING
  }

  /** Reads what {@link #line} has returned. */
  public static Note parse(String line) {
    String[] parts = line.split("\t", -1);
    return new Note(
        parts[0],
        Topic.valueOf(parts[1]),
        RoundStep.valueOf(parts[2]),
        CallState.valueOf(parts[3]),
        parts[4],
        parts[5]);
  }

  String line() {
    return Stream.of(name, topic, step, state, text, detail)
        .map(part -> part.toString().replaceAll("\\s", " "))
        .collect(Collectors.joining("\t"));
  }

  public String actor() {
    return name.substring(0, name.indexOf(':'));
  }

  public boolean isSuccess() {
    return state == CallState.SUCCEEDED;
  }

  @Override
  public String toString() {
    return (state + " " + text + " " + detail).strip();
  }
}
