package dev.rondo.etcd.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** A page in Markdown, from which tests take what its readers copy. */
public record ManualPage(Path file) {
  private static final Pattern CLASS_DECLARATION = Pattern.compile("(?m)^(?:public )?class (\\w+)");

  public String text() {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the code blocks in a language, without the indentation that they have in a list. */
  public List<String> blocks(String language) {
    return Pattern.compile("(?ms)^( *)```" + language + "\\R(.*?)^ *```")
        .matcher(text())
        .results()
        .map(block -> block.group(2).indent(-block.group(1).length()))
        .toList();
  }

  /** Returns the first code block in a language that contains {@code part}. */
  public String block(String language, String part) {
    return blocks(language).stream()
        .filter(block -> block.contains(part))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(file + " has no code with " + part));
  }

  /**
   * Compiles a sample of this page against the class path of the running test.
   *
   * @param source a whole source file
   * @param className the simple name of its main class
   * @param folder receives the source file and the class files
   * @throws AssertionError that names this page, if the sample does not compile
   */
  public void compile(String source, String className, Path folder) throws IOException {
    Path sourceFile = Files.writeString(folder.resolve(className + ".java"), source);
    String[] arguments = {"-proc:none", "-d", folder.toString(), sourceFile.toString()};
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments) != 0) {
      throw new AssertionError(
          "a sample of "
              + file
              + " does not compile:\n"
              + errors.toString(Charset.defaultCharset()));
    }
  }

  /** Compiles each Java sample of this page that declares a class, and returns the class names. */
  public List<String> compileClasses(Path folder) throws IOException {
    List<String> names = new ArrayList<>();
    for (String source : blocks("java")) {
      Matcher declaration = CLASS_DECLARATION.matcher(source);
      if (declaration.find()) {
        compile(source, declaration.group(1), folder);
        names.add(declaration.group(1));
      }
    }
    return names;
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
