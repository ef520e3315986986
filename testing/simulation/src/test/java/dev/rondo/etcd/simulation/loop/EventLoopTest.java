package dev.rondo.etcd.simulation.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventLoopTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final EventLoop loop = new EventLoop(1);
  private final List<String> done = new ArrayList<>();
  private boolean isStalled;
  private final Lane lane = new Lane(loop, "lane", () -> isStalled);

  private void advance(Duration time) {
    loop.runUntil(() -> false, time);
  }

  @Test
  void aMessageDoesNotOvertakeAnEarlierDelayedMessage() {
    lane.send(SECOND, () -> done.add("late"));
    lane.send(Duration.ZERO, () -> done.add("next"));

    advance(SECOND);

    assertThat(done).containsExactly("late", "next");
  }

  @Test
  void aStalledLaneResumesItsTasksInOrder() {
    isStalled = true;
    lane.execute(() -> done.add("first"));
    lane.execute(() -> done.add("second"));
    advance(SECOND);
    assertThat(done).isEmpty();

    isStalled = false;
    loop.wake();
    lane.execute(() -> done.add("third"));
    advance(SECOND);

    assertThat(done).containsExactly("first", "second", "third");
  }

  @Test
  void otherTasksRunWhileOneBlocks() {
    lane.execute(
        () -> {
          advance(SECOND.multipliedBy(2));
          done.add("blocking");
        });
    lane.after(SECOND, () -> done.add("other"));

    advance(Duration.ZERO);

    assertThat(done).containsExactly("other", "blocking");
    assertThat(loop.now()).isEqualTo(SECOND.multipliedBy(2).toNanos());
  }

  @Test
  void aFailureThatATaskSwallowsStillEndsTheSimulation() {
    lane.execute(() -> assertThatThrownBy(() -> advance(SECOND)).hasMessage("broken"));
    lane.execute(() -> loop.fail(new IllegalStateException("broken")));

    assertThatThrownBy(() -> advance(SECOND)).hasMessage("broken");
  }

  @Test
  void tasksThatSpinFailTheSimulation() {
    spin();

    assertThatThrownBy(() -> advance(SECOND)).hasMessageStartingWith("lane spins");
  }

  private void spin() {
    lane.execute(this::spin);
  }
}
