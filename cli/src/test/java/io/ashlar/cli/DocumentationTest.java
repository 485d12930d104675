package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The docs speak of the sources, and the sources of the docs: what either names is there. */
class DocumentationTest {
    private static final Path ROOT = Path.of("..");
    private static final int LINE_LENGTH = 120;

    /** Names tests and keys of other programs. */
    private static final String OF_OTHERS = "conformance.md";

    private static final Set<String> NO_TYPES = Set.of("Origin");

    private static final Pattern LINK =
            Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(#[^)\\s]+)?\\)");
    private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");
    private static final Pattern TYPE =
            Pattern.compile("(?:[a-z]\\w*\\.)*([A-Z][a-z]\\w*)(?:\\.(?:java|\\w+))?");
    private static final Pattern DECLARED =
            Pattern.compile("\\b(?:class|record|interface|enum)\\s+([A-Z]\\w*)");

    /** A rule that a comment names, perhaps over the end of a line, and perhaps with another. */
    private static final Pattern RULES =
            Pattern.compile("docs/dev/protocol\\.md,((?: (?:and )?\"[^\"]+\")+)");

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");
    private static final Pattern NEXT_LINE = Pattern.compile("\\s*\n\\s*(?:\\*(?!/)|//)?\\s*");

    private record Line(Path page, int number, String text, boolean isCode) {
        String at(String problem) {
            return ROOT.relativize(page) + ":" + number + ": " + problem;
        }
    }

    private static List<Path> pages = List.of();
    private static List<Path> sources = List.of();

    @BeforeAll
    static void find() throws IOException {
        List<Path> found = new ArrayList<>(files(ROOT.resolve("docs"), ".md"));
        for (String page : List.of("README", "ARCHITECTURE", "CONTRIBUTING", "CHANGELOG")) {
            found.add(ROOT.resolve(page + ".md"));
        }
        pages = found;
        List<Path> java = new ArrayList<>();
        try (Stream<Path> modules = Files.list(ROOT)) {
            for (Path module : modules.filter(m -> Files.exists(m.resolve("pom.xml"))).toList()) {
                java.addAll(files(module.resolve("src"), ".java"));
                java.addAll(files(module.resolve("src/main/openapi"), ".mustache"));
            }
        }
        sources = java;
    }

    private static List<Path> files(Path directory, String ending) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        }
    }

    /** Code is what is fenced, or indented after an empty line. */
    private static List<Line> lines(Path page) throws IOException {
        List<Line> lines = new ArrayList<>();
        boolean isFenced = false;
        boolean isIndented = false;
        String before = "";
        for (String text : Files.readAllLines(page)) {
            boolean isFence = text.strip().startsWith("```");
            isIndented = text.startsWith("    ") && (isIndented || before.isBlank());
            lines.add(new Line(page, lines.size() + 1, text, isFenced || isFence || isIndented));
            isFenced ^= isFence;
            before = text;
        }
        return lines;
    }

    private static List<Line> prose() throws IOException {
        List<Line> prose = new ArrayList<>();
        for (Path page : pages) {
            lines(page).stream().filter(line -> !line.isCode).forEach(prose::add);
        }
        return prose;
    }

    private static List<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Protects readers: a link leads to a page that is there, and to a heading that it has. */
    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Line line : prose()) {
            Matcher link = LINK.matcher(line.text);
            while (link.find()) {
                Path target =
                        link.group(1).isEmpty()
                                ? line.page
                                : line.page.resolveSibling(link.group(1));
                String anchor = link.group(2);
                if (!Files.exists(target)
                        || (anchor != null && !anchors(target).contains(anchor.substring(1)))) {
                    dead.add(
                            line.at(
                                    "there is no "
                                            + link.group(1)
                                            + (anchor == null ? "" : anchor)));
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new TreeSet<>();
        for (String heading : headings(page)) {
            anchors.add(
                    heading.toLowerCase(Locale.ROOT)
                            .replaceAll("[^a-z0-9 _-]", "")
                            .replace(' ', '-'));
        }
        return anchors;
    }

    private static List<String> headings(Path page) throws IOException {
        return lines(page).stream()
                .filter(line -> !line.isCode && line.text.startsWith("#"))
                .map(line -> line.text.replaceFirst("#+ ", ""))
                .toList();
    }

    /** Protects who looks for what the docs speak of: it is there, under that name. */
    @Test
    void everyTypeIsInTheSources() throws IOException {
        Set<String> types = new TreeSet<>(NO_TYPES);
        for (Path source : sources) {
            types.addAll(groups(DECLARED, Files.readString(source)));
        }
        List<String> unknown = new ArrayList<>();
        for (Line line : prose()) {
            for (String code : groups(CODE, line.text)) {
                Matcher type = TYPE.matcher(code);
                if (!line.page.endsWith(OF_OTHERS)
                        && type.matches()
                        && !types.contains(type.group(1))) {
                    unknown.add(line.at("there is no type " + type.group(1)));
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    /** Protects who reads a comment: the rule that it names is explained. */
    @Test
    void everyRuleThatACommentNamesIsInTheProtocol() throws IOException {
        List<String> rules = headings(ROOT.resolve("docs/dev/protocol.md"));
        List<String> unknown = new ArrayList<>();
        for (Path source : sources) {
            String text = Files.readString(source);
            if (text.contains("docs/dev/protocol.md")) {
                for (String names : groups(RULES, NEXT_LINE.matcher(text).replaceAll(" "))) {
                    groups(QUOTED, names).stream()
                            .filter(rule -> !rules.contains(rule))
                            .forEach(rule -> unknown.add(source + " names \"" + rule + "\""));
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    /** Protects who reads them in a terminal, or in a change. */
    @Test
    void noLineIsTooLong() throws IOException {
        assertThat(prose())
                .filteredOn(line -> !line.text.strip().startsWith("|"))
                .filteredOn(line -> line.text.length() > LINE_LENGTH)
                .extracting(line -> line.at(line.text.length() + " letters"))
                .isEmpty();
    }

    /** Protects who copies a command: it has the verbs and options that are written there. */
    @Test
    void everyCommandCanBeParsed() throws IOException {
        List<String> wrong = new ArrayList<>();
        Map<String, CommandLine> parsers = new HashMap<>();
        int count = 0;
        for (Path page : pages) {
            for (Line line : lines(page)) {
                String command = line.text.strip().replaceFirst("^bin/", "");
                if (line.isCode && command.startsWith("ashlar ")) {
                    count++;
                    try {
                        String[] words = words(command);
                        parsers.computeIfAbsent(words[0], Main::commandLine).parseArgs(words);
                    } catch (CommandLine.ParameterException e) {
                        wrong.add(line.at(command + ": " + e.getMessage()));
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(count).isPositive();
    }

    /** As a shell would, as far as the docs need it: blanks, quotes, pipes and comments. */
    private static String[] words(String command) {
        String[] words =
                Pattern.compile("'([^']*)'|\\S+")
                        .matcher(command.replaceFirst("\\s+(#|[|>] ).*", ""))
                        .results()
                        .map((MatchResult word) ->
                                word.group(1) == null ? word.group() : word.group(1))
                        .skip(1)
                        .toArray(String[]::new);
        return words;
    }
}
