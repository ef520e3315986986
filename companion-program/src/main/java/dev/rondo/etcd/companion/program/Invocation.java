package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.program.drill.DrillFault;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The arguments and the {@code ETCD_*} variables of one start, read as etcd reads them. */
final class Invocation {
  private static final String VARIABLE_PREFIX = "ETCD_";
  private static final Pattern ONE_DASH = Pattern.compile("-[a-z][a-z].*");

  private final ServerFlags flags = new ServerFlags();
  private final DrillFlags drillFlags = new DrillFlags();
  private final boolean isDrill;
  private final CommandLine parser =
      new CommandLine(flags)
          .setOverwrittenOptionsAllowed(true)
          .setPosixClusteredShortOptionsAllowed(false)
          .setExpandAtFiles(false)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .registerConverter(boolean.class, GoSyntax::bool)
          .registerConverter(DrillFault.class, DrillFlags::fault)
          .registerConverter(Duration.class, GoSyntax::duration);

  /** Those from variables come first, so that flags override them. */
  private final List<String> arguments = new ArrayList<>();

  private final List<String> usedVariables = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  Invocation(List<String> given, Map<String, String> environment) {
    isDrill = given.indexOf("drill") == 0;
    if (isDrill) {
      parser.addMixin("drill", drillFlags);
      arguments.add("--members=" + DrillFlags.MIN_MEMBERS);
    }
    UnsupportedFlags.addTo(parser.getCommandSpec());
    new TreeMap<>(environment).forEach(this::addVariable);
    for (var argument : given.subList(isDrill ? 1 : 0, given.size())) {
      arguments.add(ONE_DASH.matcher(argument).matches() ? "-" + argument : argument);
    }
  }

  private void addVariable(String name, String value) {
    if (!name.startsWith(VARIABLE_PREFIX) || value.isEmpty()) {
      return;
    }
    var flag =
        "--" + name.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    var option = parser.getCommandSpec().optionsMap().get(flag);
    if (option == null || option.usageHelp() || option.versionHelp()) {
      warnings.add("the variable " + name + " is ignored: there is no such setting");
    } else {
      usedVariables.add(name);
      arguments.add(flag + "=" + value);
    }
  }

  /**
   * Returns the flags.
   *
   * @throws IllegalArgumentException if one is unknown, malformed or refused
   */
  ServerFlags parse() {
    try {
      for (var option : parser.parseArgs(arguments.toArray(String[]::new)).matchedOptionsSet()) {
        if (option.hidden()) {
          warnings.add(UnsupportedFlags.check(option));
        }
      }
      return flags;
    } catch (UnmatchedArgumentException e) {
      throw new IllegalArgumentException(
          "unknown flag " + e.getUnmatched().get(0).split("=", 2)[0], e);
    } catch (ParameterException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** After {@link #parse}, answers {@code --help} or {@code --version} if one was given. */
  boolean printHelpIfRequested() {
    if (isDrill && parser.isUsageHelpRequested()) {
      CommandLine.usage(new DrillFlags(), System.out);
      return true;
    }
    return flags.printHelpIfRequested();
  }

  /**
   * After {@link #parse}, returns the drill's settings if the first argument is {@code drill}.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  Optional<DrillSettings> drillSettings() {
    int members = parser.getCommandSpec().findOption("--members").getValue();
    return isDrill ? Optional.of(drillFlags.settings(members)) : Optional.empty();
  }

  /** Returns a sentence for each flag and variable that has no effect. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the reason for a refusal, and where to look. */
  String explain(IllegalArgumentException refusal) {
    var variables =
        usedVariables.isEmpty()
            ? ""
            : " These variables set flags too: " + String.join(", ", usedVariables) + ".";
    return "%s%n--help lists the flags.%s".formatted(refusal.getMessage(), variables);
  }
}
