package dev.rondo.etcd.integration.compatibility;

import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE;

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
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiField;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiMethod;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;

/**
 * Names each change of a public class after which a program might no longer compile or run: {@code
 * dev.rondo.etcd.kv.KvClient.get(String): method removed}.
 */
final class Incompatibilities {
  /** Matter only to those who implement the interface. */
  private static final Set<JApiCompatibilityChangeType> NEW_ABSTRACT_METHOD =
      EnumSet.of(METHOD_ADDED_TO_INTERFACE, METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  private final String name;
  private final boolean isClosed;
  private final boolean wasSealed; // so no program implements it
  private final SortedSet<String> found;

  private Incompatibilities(
      String name, JApiClass type, boolean isClosed, SortedSet<String> found) {
    this.name = name;
    this.isClosed = isClosed;
    this.wasSealed = type.getOldClass().filter(old -> !permitted(old).isEmpty()).isPresent();
    this.found = found;
  }

  /**
   * Compares the exported classes in the class directories of two versions.
   *
   * @param closed the types that never get another enum constant or permitted subtype; without
   *     their packages
   */
  static SortedSet<String> between(List<Path> before, List<Path> after, Set<String> closed)
      throws IOException {
    SortedSet<String> found = new TreeSet<>();
    Set<String> descriptors = PublicClasses.descriptors(after);
    PublicClasses.descriptors(before).stream()
        .filter(line -> !descriptors.contains(line))
        .forEach(line -> found.add(line + ": removed"));
    Set<String> unseen = new TreeSet<>(closed);
    for (JApiClass type :
        comparator(classPath(before), classPath(after))
            .compare(
                new JApiCmpArchive(PublicClasses.jar(before), "before", "before"),
                new JApiCmpArchive(PublicClasses.jar(after), "after", "after"))) {
      String name = type.getFullyQualifiedName().replace('$', '.');
      boolean isClosed = unseen.removeIf(one -> name.endsWith("." + one));
      new Incompatibilities(name, type, isClosed, found).addAll(type);
    }
    if (!unseen.isEmpty()) {
      throw new IllegalArgumentException("there are no such types: " + unseen);
    }
    return found;
  }

  /**
   * Compares the public classes in some jars of two class paths. No type may grow.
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
      new Incompatibilities(type.getFullyQualifiedName(), type, true, found).addAll(type);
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
    // Supertypes in the integrations, whose libraries are not on the class path of these tests.
    options
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(
            List.of(Pattern.compile("(org\\.springframework|io\\.micrometer)\\..*")));
    return new JarArchiveComparator(options);
  }

  /** Returns where classes of libraries and those that are not exported are found. */
  private static List<String> classPath(List<Path> directories) {
    return Stream.concat(
            directories.stream().map(Path::toString),
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)))
        .toList();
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
    addNewCases(type);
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
      boolean isCompatible = change.isBinaryCompatible() && change.isSourceCompatible();
      if (!isCompatible && !(wasSealed && NEW_ABSTRACT_METHOD.contains(change.getType()))) {
        add(member, change.getType().name().toLowerCase(Locale.ROOT).replace('_', ' '));
      }
    }
  }

  private void add(String member, String change) {
    found.add(name + member + ": " + change);
  }

  /** Adds what breaks a {@code switch} without {@code default}, which japicmp does not look at. */
  private void addNewCases(JApiClass type) {
    CtClass before = type.getOldClass().orElseThrow();
    CtClass after = type.getNewClass().orElseThrow();
    if (isClosed && after.isEnum()) {
      type.getFields().stream()
          .filter(field -> field.getChangeStatus() == JApiChangeStatus.NEW)
          .map(JApiField::getName)
          .forEach(constant -> add("." + constant, "enum constant added"));
    }
    Set<String> permitted = permitted(before);
    if (isClosed || permitted.isEmpty()) {
      permitted(after).stream()
          .filter(subtype -> !permitted.contains(subtype))
          .forEach(subtype -> add("", "now permits " + subtype));
    }
  }

  /** Returns the permitted subtypes of a sealed type, and none for others. */
  private static Set<String> permitted(CtClass type) {
    ClassFile file = type.getClassFile2();
    AttributeInfo attribute = file.getAttribute("PermittedSubclasses");
    Set<String> names = new TreeSet<>();
    if (attribute != null) {
      ByteBuffer indexes = ByteBuffer.wrap(attribute.get());
      for (int count = indexes.getShort(); count > 0; count--) {
        names.add(file.getConstPool().getClassInfo(Short.toUnsignedInt(indexes.getShort())));
      }
    }
    return names;
  }
}
