package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.program.drill.DrillFault;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import dev.rondo.etcd.files.GoSyntax;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/**
 * The arguments, the {@code ETCD_*} variables and the config file of one start, read as etcd reads
 * them.
 */
final class Invocation {
  /** With those of the drill, the flags that a config file does not replace. */
  private static final Set<String> OWN_FLAGS =
      Set.of(
          "--members",
          "--front",
          "--front-port",
          "--console-port",
          "--console-token",
          "--auth-rules",
          "--config-file");

  private static final String VARIABLE_PREFIX = "ETCD_";
  private static final Pattern ONE_DASH = Pattern.compile("-[a-z][a-z].*");

  private final Findings findings = new Findings();
  private final ServerFlags flags = new ServerFlags(findings);
  private final DrillFlags drillFlags = new DrillFlags();
  private final boolean isDrill;
  private final CommandLine parser =
      new CommandLine(flags)
          .setOverwrittenOptionsAllowed(true)
          .setPosixClusteredShortOptionsAllowed(false)
          .setUnmatchedArgumentsAllowed(true)
          .setExpandAtFiles(false)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .registerConverter(boolean.class, converter(GoSyntax::bool))
          .registerConverter(DrillFault.class, DrillFlags::fault)
          .registerConverter(Duration.class, converter(GoSyntax::duration));

  /** Those from variables come first, so that flags override them. */
  private final List<String> arguments = new ArrayList<>();

  private final List<String> usedVariables = new ArrayList<>();

  Invocation(List<String> given, Map<String, String> environment) {
    isDrill = given.indexOf("drill") == 0;
    if (isDrill) {
      parser.addMixin("drill", drillFlags);
      arguments.add("--members=" + DrillFlags.MIN_MEMBERS);
    }
    parser.getCommandSpec().parser().collectErrors(true);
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
      findings.warn("the variable " + name + " is ignored: there is no such setting");
    } else {
      usedVariables.add(name);
      arguments.add(flag + "=" + value);
    }
  }

  /** Returns the flags. What is wrong with them is thrown by {@link ServerFlags#cluster}. */
  ServerFlags parse() {
    var parsed = parse(arguments);
    var file = flags.configFile();
    if (!file.isEmpty() && !parsed.isUsageHelpRequested() && !parsed.isVersionHelpRequested()) {
      var replaced = new ArrayList<>(ConfigFile.arguments(file, parser.getCommandSpec(), findings));
      replaced.addAll(ownArguments(parsed));
      parsed = parse(replaced);
    }
    for (var option : parsed.matchedOptionsSet()) {
      if (option.hidden()) {
        UnsupportedFlags.check(option, flags.tls().isEnabled(), findings);
      }
    }
    findings.check(this::readDrill);
    return flags;
  }

  /** Sets all flags anew. */
  private ParseResult parse(List<String> all) {
    var parsed = parser.parseArgs(all.toArray(String[]::new));
    var unknown = parsed.unmatched();
    for (int i = 0; i < unknown.size(); i++) {
      if (i == 0 || unknown.get(i).startsWith("-")) { // the others are values, and may be secret
        findings.refuse("unknown flag " + unknown.get(i).split("=", 2)[0]);
      }
    }
    parsed.errors().forEach(error -> findings.refuse(String.valueOf(error.getMessage())));
    return parsed;
  }

  /** Returns the arguments that count beside a config file, and warns of the others. */
  private List<String> ownArguments(ParseResult parsed) {
    var drill = parser.getCommandSpec().mixins().get("drill");
    var own = new ArrayList<String>();
    for (var option : parsed.matchedOptionsSet()) {
      var name = option.longestName();
      if (OWN_FLAGS.contains(name) || (drill != null && drill.findOption(name) != null)) {
        option.originalStringValues().forEach(value -> own.add(name + "=" + value));
      } else {
        findings.warn(
            name
                + " is ignored because --config-file is set, as in etcd; set it in the file"
                + " instead");
      }
    }
    return own;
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
   * @throws IllegalArgumentException if any flag is invalid
   */
  Optional<DrillSettings> drillSettings() {
    findings.throwIfRefused();
    return readDrill();
  }

  private Optional<DrillSettings> readDrill() {
    int members = parser.getCommandSpec().findOption("--members").getValue();
    return isDrill
        ? Optional.of(drillFlags.settings(members, flags.front().balancesRequests()))
        : Optional.empty();
  }

  /** Returns a sentence for each flag and variable that has no effect. */
  List<String> warnings() {
    return findings.warnings();
  }

  /** Returns the reasons for a refusal, each on a line of its own, and where to look. */
  String explain(IllegalArgumentException refusal) {
    var variables =
        usedVariables.isEmpty()
            ? ""
            : " These environment variables also set flags: "
                + String.join(", ", usedVariables)
                + ".";
    var reasons = String.valueOf(refusal.getMessage()).lines().toList();
    return "%s%n--help lists the flags.%s"
        .formatted(String.join(System.lineSeparator() + "error: ", reasons), variables);
  }

  /** picocli shows the plain message only of its own exception. */
  private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
  }
}
