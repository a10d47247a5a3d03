/** What the package exports, read from its sources. */
import ts from "typescript";
import { SOURCES } from "./type-check.ts";

/** A member of a type, or a string literal in a union. */
export interface Member {
  name: string;
  documented: boolean;
  /** The `@default` from its docstring, or `"required"` if it is not optional. */
  byDefault: string;
  /** The type as written in the source. */
  type: string;
}

export interface Exported {
  name: string;
  documented: boolean;
  /** Empty for a function, and for a type that only describes the part of a third-party object that we use. */
  members: Member[];
}

/** Skips the platform's types, because only names and docstrings are needed. */
const program = ts.createProgram(Object.values(SOURCES), {
  noLib: true,
  types: [],
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  allowImportingTsExtensions: true,
  noEmit: true,
  strict: true,
});
const checker = program.getTypeChecker();

const commentOf = (symbol: ts.Symbol) => ts.displayPartsToString(symbol.getDocumentationComment(checker));
const tagOf = (symbol: ts.Symbol, tag: string) => symbol.getJsDocTags(checker).find(({ name }) => name === tag);

function memberOf(symbol: ts.Symbol): Member {
  const { questionToken, type } = symbol.valueDeclaration as ts.PropertySignature;
  return {
    name: symbol.name,
    documented: commentOf(symbol) !== "",
    byDefault: questionToken ? ts.displayPartsToString(tagOf(symbol, "default")?.text).trim() : "required",
    type: type?.getText() ?? "",
  };
}

/** The string literals in a union. For a union of objects, the literals of their `type` property. */
function textsOf(type: ts.Type): Member[] {
  if (type.isStringLiteral()) return [{ name: type.value, documented: true, byDefault: "", type: "" }];
  if (type.isUnion()) return type.types.flatMap(textsOf);
  const kind = type.getProperty("type");
  return kind ? textsOf(checker.getTypeOfSymbol(kind)) : [];
}

function exportedOf(symbol: ts.Symbol): Exported {
  const comment = commentOf(symbol);
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const [base] = type.isClass() ? checker.getBaseTypes(type) : [];
  const members = [...(symbol.members?.values() ?? [])]
    .filter(({ flags }) => flags & (ts.SymbolFlags.Property | ts.SymbolFlags.Method))
    .filter((member) => !member.name.startsWith("__") && !tagOf(member, "internal") && !base?.getProperty(member.name))
    .map(memberOf)
    // Properties that an event type never has are declared only for the compiler.
    .filter((member) => member.type !== "undefined");
  const texts = symbol.flags & ts.SymbolFlags.TypeAlias ? textsOf(type) : [];
  return {
    name: symbol.name,
    documented: comment !== "",
    members: /^(What is used|The members) of /.test(comment) ? [] : [...members, ...texts],
  };
}

/** What each subpath exports. */
export function publicApi(): [subpath: string, exported: Exported[]][] {
  return Object.entries(SOURCES).map(([subpath, file]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol;
    const meant = checker
      .getExportsOfModule(module)
      .map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol));
    return [subpath, meant.map(exportedOf)];
  });
}
