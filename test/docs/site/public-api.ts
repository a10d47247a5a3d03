/** What the package exports, read from its sources. */
import ts from "typescript";
import { SOURCES } from "../samples/type-check.ts";

/** A property or method of an exported type. */
export interface Member {
  name: string;
  documented: boolean;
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

function exportedOf(symbol: ts.Symbol): Exported {
  const comment = commentOf(symbol);
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const [base] = type.isClass() ? checker.getBaseTypes(type) : [];
  const members = [...(symbol.members?.values() ?? [])]
    .filter(({ flags }) => flags & (ts.SymbolFlags.Property | ts.SymbolFlags.Method))
    .filter((member) => !member.name.startsWith("__") && !tagOf(member, "internal") && !base?.getProperty(member.name))
    .map((member) => ({ name: member.name, documented: commentOf(member) !== "" }));
  return {
    name: symbol.name,
    documented: comment !== "",
    members: /^(What is used|The members) of /.test(comment) ? [] : members,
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
