"""reasons.py FILE...: prints the reasons in C sources, each with a file that has it.

A reason is a CamelCase string, or a macro for one, that reaches a parameter, member, variable or key called `reason`.
So is each macro with REASON in its name, which serves where a reason travels another way. Verdicts count too.
"""
import re
import sys
from pathlib import Path

LITERAL = r'''"(?:\\.|[^"\\])*"|'(?:\\.|[^'])\''''
WORD = r'"([A-Z][a-z][A-Za-z]*)"'
# A step shows only the message of its wait.
UNSHOWN = {"Wait", "step_wait", "make_wait"}
# The daemon drops this warning, or gives it another reason.
INTERNAL = {"Concerns"}
# These only rank the losses of a plan, and are in no status.
INTERNAL |= {"Copies", "Messages", "Trust"}
# Only the order of steps reads these reasons of a node's health.
INTERNAL |= {"CatchingUp", "Damaged", "Impaired", "Lagging", "Needed", "Readdressed", "Resuming", "Unchecked", "Unfollowed"}
INTERNAL |= {"WorksUnready"}


def arguments(text, start):
    """Splits the list that begins at `start`, up to its closing bracket or a semicolon."""
    found, depth = [], 0
    for token in re.compile(LITERAL + r"|[(){},;]").finditer(text, start):
        if depth == 0 and token[0] in ",;)}":
            found.append(text[start:token.start()])
            start = token.end()
            if token[0] != ",":
                break
        depth += (token[0] in "({") - (token[0] in ")}")
    return found


def macros(text):
    return dict(re.findall(r"#define (\w+) " + WORD, text))


def positions(text):
    """Maps each function or struct to the position of its `reason`."""
    lists = re.findall(r"^[#\w][\w *]*?\b(\w+)\(([^()]*)\)", text, re.MULTILINE)
    lists += re.findall(r"^typedef struct (\w+) \{([^{}]*)\}", text, re.MULTILINE)
    found = {name: i for name, items in lists if name not in UNSHOWN
             for i, item in enumerate(re.split("[,;]", items)) if re.search(r"\breason\b", item)}
    for name, own, function, passed in re.findall(r"#define (\w+)\((.*?)\.\.\.\)[\s\\]+(\w+)\((.*)__VA_ARGS__", text):
        if function in found:
            found[name] = found[function] - passed.count(",") + own.count(",")
    return found


def expressions(text, sinks):
    for call in re.finditer(r"\b(\w+)(?:\(|\)\{| \w+ = \{)(?!\s*\.)", text):
        if call[1] in sinks:
            yield from arguments(text, call.end())[sinks[call[1]]:][:1]
    for array in re.finditer(r"\b(\w+) \w+\[\] = \{", text):
        for row in arguments(text, array.end()) if array[1] in sinks else []:
            yield from arguments(row, row.find("{") + 1)[sinks[array[1]]:][:1]
    yield from re.findall(r"^static const char \*reconciling_reason\([^;]*?\{$(.*?)^}", text, re.MULTILINE | re.DOTALL)
    for store in re.finditer(r'\breason =(?!=)|->condition =(?!=)|"reason",|->warning =\s*\(MrPair\)\{', text):
        yield from arguments(text, store.end())[:1]
    yield from re.findall(r'\[MR_VERDICT_\w+\] = ("\w+")', text)
    yield from re.findall(r"#define (\w*REASON\w*)", text)


def main():
    texts = {path: re.sub(rf"({LITERAL})|/\*.*?\*/", lambda found: found[1] or "", Path(path).read_text(), flags=re.DOTALL)
             for path in sys.argv[1:]}
    # A step shows only the message of a wait at the other gates.
    texts = {path: re.sub(r"\(MrWait\)\{\s*MR_GATE_(?!RESOURCE|SPEC)[^{}]*\}", "", text) for path, text in texts.items()}
    headers = "\n".join(text for path, text in texts.items() if path.endswith(".h"))
    shared_macros, shared_sinks, reasons = macros(headers), positions(headers), {}
    for path, text in texts.items():
        values = shared_macros | macros(text)
        for expression in expressions(text, shared_sinks | positions(text)):
            # A macro beside a literal is part of a sentence.
            expression = re.sub(rf"(?:\b[A-Z_]+\s+)?({LITERAL})(?:\s+[A-Z_]+\b)?", r"\1", expression)
            for word, name in re.findall(rf"(?:mr_streq|mr_tree_element)\((?:[^()]|\([^()]*\))*\)|{WORD}|{LITERAL}|(\w+)", expression):
                if word or name in values:
                    reasons[word or values[name]] = path
    for reason in sorted(reasons.keys() - INTERNAL):
        print(reason, reasons[reason])


main()
