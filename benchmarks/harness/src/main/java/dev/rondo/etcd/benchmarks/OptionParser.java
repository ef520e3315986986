package dev.rondo.etcd.benchmarks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Splits options of the form {@code --name=value}, and passes each to its setter. */
public final class OptionParser {
  private final Map<String, Consumer<OptionValues>> setters = new HashMap<>();
  private final String usage;

  /** Creates a parser that shows {@code usage} for an unknown option. */
  public OptionParser(String usage) {
    this.usage = usage;
  }

  /** Adds an option. If it is given without a value, its name is also its value. */
  public OptionParser on(String name, Consumer<OptionValues> setter) {
    setters.put(name, setter);
    return this;
  }

  /** Adds another spelling of an option. */
  public OptionParser alias(String spelling, String name) {
    return on(spelling, Objects.requireNonNull(setters.get(name), name));
  }

  /** Adds an option that takes no value. */
  public OptionParser flag(String name, Runnable setter) {
    return on(
        name,
        option -> {
          if (!option.value().equals(name)) {
            throw new IllegalArgumentException(name + " takes no value, was " + option.value());
          }
          setter.run();
        });
  }

  /** Applies the options in order. An invalid one causes an {@link IllegalArgumentException}. */
  public void parse(List<String> options) {
    for (String option : options) {
      String[] nameAndValue = option.split("=", 2);
      Consumer<OptionValues> setter = setters.get(nameAndValue[0]);
      if (setter == null) {
        throw new IllegalArgumentException("unknown option " + option + "\n" + usage);
      }
      setter.accept(new OptionValues(nameAndValue[0], nameAndValue[nameAndValue.length - 1]));
    }
  }
}
