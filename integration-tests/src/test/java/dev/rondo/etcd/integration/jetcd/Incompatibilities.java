package dev.rondo.etcd.integration.jetcd;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiMethod;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Names each change of a public class after which a program might no longer compile or run: {@code
 * io.etcd.jetcd.KV.get(ByteSequence): method removed}.
 */
final class Incompatibilities {
  private final String name;
  private final SortedSet<String> found;

  private Incompatibilities(String name, SortedSet<String> found) {
    this.name = name;
    this.found = found;
  }

  /**
   * Compares the public classes in some jars of two class paths.
   *
   * @param compared matches the names of those jars
   */
  static SortedSet<String> betweenJars(List<File> before, List<File> after, String compared) {
    SortedSet<String> found = new TreeSet<>();
    for (JApiClass type :
        comparator(
                before.stream().map(File::getPath).toList(),
                after.stream().map(File::getPath).toList())
            .compare(archives(before, compared), archives(after, compared))) {
      new Incompatibilities(type.getFullyQualifiedName(), found).addAll(type);
    }
    return found;
  }

  private static List<JApiCmpArchive> archives(List<File> jars, String names) {
    return jars.stream()
        .filter(jar -> jar.getName().matches(names))
        .map(jar -> new JApiCmpArchive(jar, jar.getName()))
        .toList();
  }

  private static JarArchiveComparator comparator(List<String> before, List<String> after) {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(before);
    options.setNewClassPath(after);
    return new JarArchiveComparator(options);
  }

  private void addAll(JApiClass type) {
    if (type.getChangeStatus() == JApiChangeStatus.NEW || wasHidden(type)) {
      return;
    }
    add("", type);
    if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
      return; // its members need not be named
    }
    add("", type.getSuperclass());
    type.getInterfaces().forEach(parent -> add("", parent));
    type.getGenericTemplates().forEach(parameter -> add("", parameter));
    type.getFields().stream()
        .filter(field -> !wasHidden(field))
        .forEach(field -> add("." + field.getName(), field));
    type.getConstructors().forEach(constructor -> addWithParameters("", constructor));
    for (JApiMethod method : type.getMethods()) {
      addWithParameters("." + method.getName(), method);
    }
    addNewEnumConstants(type);
  }

  /** Returns whether something existed before, but no program could use it. */
  private static boolean wasHidden(JApiHasAccessModifier element) {
    return element
        .getAccessModifier()
        .getOldModifier()
        .filter(access -> access.getLevel() < AccessModifier.PROTECTED.getLevel())
        .isPresent();
  }

  private void addWithParameters(String member, JApiBehavior behavior) {
    if (wasHidden(behavior)) {
      return;
    }
    String signature = member + parameters(behavior);
    add(signature, behavior);
    if (behavior instanceof JApiMethod method) {
      add(signature, method.getReturnType());
    }
    behavior.getGenericTemplates().forEach(parameter -> add(signature, parameter));
    behavior.getParameters().forEach(parameter -> add(signature, parameter));
  }

  private static String parameters(JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(parameter -> parameter.getType().replaceFirst(".*[.$]", ""))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private void add(String member, JApiCompatibility element) {
    for (JApiCompatibilityChange change : element.getCompatibilityChanges()) {
      if (!change.isBinaryCompatible() || !change.isSourceCompatible()) {
        add(member, change.getType().name().toLowerCase(Locale.ROOT).replace('_', ' '));
      }
    }
  }

  private void add(String member, String change) {
    found.add(name + member + ": " + change);
  }

  /** Adds what breaks a {@code switch} without {@code default}, which japicmp does not look at. */
  private void addNewEnumConstants(JApiClass type) {
    if (type.getNewClass().orElseThrow().isEnum()) {
      type.getFields().stream()
          .filter(field -> field.getChangeStatus() == JApiChangeStatus.NEW)
          .forEach(constant -> add("." + constant.getName(), "enum constant added"));
    }
  }
}
