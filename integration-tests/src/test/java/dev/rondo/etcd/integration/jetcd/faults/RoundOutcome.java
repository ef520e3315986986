package dev.rondo.etcd.integration.jetcd.faults;

import dev.rondo.etcd.integration.jetcd.faults.program.Note;
import java.util.List;
import java.util.Optional;

/**
 * What the program has seen in one round on one jar.
 *
 * @param stuck the actors that have not finished a step in time
 */
record RoundOutcome(ClientJar jar, List<Note> notes, List<String> stuck) {
  Optional<Note> note(String name) {
    return notes.stream().filter(note -> note.name().equals(name)).findAny();
  }
}
