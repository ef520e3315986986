package dev.rondo.etcd.integration.differential;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reduces a failing program: first removes steps, then parts of requests, as long as the program
 * still fails.
 *
 * <p>jqwik removes steps only from the ends of a list, which leaves many irrelevant ones.
 */
final class Shrinker {
  private final Predicate<Program> fails;

  Shrinker(Predicate<Program> fails) {
    this.fails = fails;
  }

  /** Returns a smaller program that still fails, and from which nothing more can be removed. */
  Program shrink(Program failing) {
    var smallest = failing;
    for (var next = Optional.of(failing); next.isPresent(); next = simpler(smallest)) {
      smallest = withoutSteps(next.get());
    }
    return smallest;
  }

  private Program withoutSteps(Program failing) {
    var programSteps = failing.steps();
    for (int size = Math.max(1, programSteps.size() / 2); size > 0; size /= 2) {
      for (int end = programSteps.size(); end > 0; end -= size) {
        var fewer = new ArrayList<>(programSteps);
        fewer.subList(Math.max(0, end - size), end).clear();
        if (fails.test(new Program(fewer))) {
          programSteps = fewer;
        }
      }
    }
    return new Program(programSteps);
  }

  /** Returns a program with one simpler request that still fails, if there is one. */
  private Optional<Program> simpler(Program failing) {
    for (int i = 0; i < failing.steps().size(); i++) {
      var programStep = failing.steps().get(i);
      for (var request : simpler(programStep.request())) {
        var programSteps = new ArrayList<>(failing.steps());
        programSteps.set(
            i,
            new ProgramStep(
                programStep.member(), programStep.user(), programStep.method(), request));
        var program = new Program(programSteps);
        if (fails.test(program)) {
          return Optional.of(program);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the variants of a message that lack one of its parts. */
  private static List<Message> simpler(Message message) {
    var simpler = new ArrayList<Message>();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              simpler.add(message.toBuilder().clearField(field).build());
              if (value instanceof List<?> values) {
                simpler.addAll(withSimplerElements(message, field, values));
              } else if (value instanceof Message inner) {
                simpler(inner)
                    .forEach(one -> simpler.add(message.toBuilder().setField(field, one).build()));
              }
            });
    return simpler;
  }

  private static List<Message> withSimplerElements(
      Message message, FieldDescriptor field, List<?> values) {
    var simpler = new ArrayList<Message>();
    for (int i = 0; i < values.size(); i++) {
      var fewer = new ArrayList<Object>(values);
      fewer.remove(i);
      simpler.add(message.toBuilder().setField(field, fewer).build());
      if (values.get(i) instanceof Message inner) {
        for (var one : simpler(inner)) {
          simpler.add(message.toBuilder().setRepeatedField(field, i, one).build());
        }
      }
    }
    return simpler;
  }
}
