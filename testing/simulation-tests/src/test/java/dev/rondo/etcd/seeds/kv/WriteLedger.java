package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares what callers are told about their writes with what the store has committed. A write
 * takes effect at most once, never if its caller was told so, and during its call if that succeeds.
 * Effects that a restore has undone do not count against it. A restore also undoes what made a
 * refusal final, so a proxy's late copy of a refused write may take effect in the restored store.
 */
public final class WriteLedger {
  /** One write, which its effect names. */
  public final class Write {
    private final String name;
    private final List<Epoch.Entry> effects = new ArrayList<>();
    private @Nullable Epoch deniedIn;
    private boolean mayRepeat;

    private Write(String name) {
      this.name = name;
    }

    /** The caller has declared the write idempotent. */
    public void allowRepeats() {
      mayRepeat = true;
    }

    /** The caller was told that the write was not applied. */
    public void denied() {
      deniedIn = run.history.current();
      check();
    }

    /** Checks the end of the call unless it has a result, and returns whether it has one. */
    public boolean hasResult(Ending<?> ending) {
      if (ending.isNotApplied()) {
        denied();
      } else if (ending.failure() instanceof ResultLostException lost) {
        if (lost.succeeded()) {
          confirmed(ending, (epoch, revision) -> revision == lost.revision().value());
        } else {
          denied();
        }
      }
      return ending.isSuccess();
    }

    /**
     * The caller was told that the write was applied, with a result that fits only some revisions.
     */
    public void confirmed(Ending<?> ending, BiPredicate<Epoch, Long> fits) {
      boolean isTrue =
          run.history.since(ending.start()).stream()
              .anyMatch(
                  epoch ->
                      effects.stream()
                          .anyMatch(
                              entry -> epoch.has(entry) && fits.test(epoch, entry.revision())));
      run.check(
          isTrue,
          "write %s has returned %s, but its effects are %s",
          name,
          ending.result(),
          effects);
    }

    private void check() {
      List<Epoch.Entry> lasting = effects.stream().filter(run.history.current()::has).toList();
      run.check(mayRepeat || lasting.size() <= 1, "write %s was applied twice: %s", name, lasting);
      run.check(
          !run.history.current().equals(deniedIn) || lasting.isEmpty(),
          "write %s was said not to be applied, but was: %s",
          name,
          lasting);
    }
  }

  private final RunContext run;
  private final Map<String, Write> writes = new HashMap<>();

  public WriteLedger(RunContext run) {
    this.run = run;
  }

  /** Returns a number that no write has in its name yet. */
  public int nextNumber() {
    return writes.size() + 1;
  }

  public Write begin(String name) {
    Write write = new Write(name);
    writes.put(name, write);
    return write;
  }

  /** Records the effect of the write with this name. */
  public void applied(String name, Epoch.Entry entry) {
    Write write = writes.get(name);
    run.check(write != null, "nobody has made the write %s: %s", name, entry);
    if (write != null) {
      write.effects.add(entry);
      write.check();
    }
  }
}
