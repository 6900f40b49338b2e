import { formatMessage, type Translatable } from "../../checkers/translatable.ts";
import { crashTestChinese } from "./crash-test.ts";
import type { Language } from "./render.ts";

/** Errors in the content of users' files, and what crash tests say, in Simplified Chinese, by the English template. */
export const contentErrorsChinese: ReadonlyMap<string, string> = new Map([
  ...crashTestChinese,

  ["{1}: {2}", "{1}：{2}"],
  ["--{1}: {2}", "--{1}：{2}"],
  ["line {1}: {2}", "第 {1} 行：{2}"],

  // Plans.
  ["disks.{1}.{2}: is less than the median", "disks.{1}.{2}：小于中位数"],
  ["clients: two have the same name", "clients：有两个客户端同名"],
  ["clients: those on machine '{1}' differ in their patience", "clients：机器 '{1}' 上各客户端的 patience 不一致"],
  ["clients: there is none, and no load", "clients：既没有客户端，也没有 load"],
  [
    "clients: a plan with a load lists no clients; put the load into a plan of its own",
    "clients：含有 load 的计划不能再列出客户端；请把 load 放入单独的计划",
  ],
  ["clients: the waits of '{1}' alone exceed the limit", "clients：仅 '{1}' 的等待时间就超过了 limit"],
  ["{1} schema {2}; this build reads schema {3}: {4}", "{1} 的 schema 为 {2}，当前构建只能读取 {3}：{4}"],
  ["a newer build wrote it", "它由更新的构建写出"],
  ["draw or shrink it anew", "请重新生成或最小化"],
  ["cluster.engine: there is no option '{1}'", "cluster.engine：没有选项 '{1}'"],
  ["cluster.engine: {1}", "cluster.engine：{1}"],
  ["clients[{1}].steps[{2}].operation: {3}", "clients[{1}].steps[{2}].operation：{3}"],
  ["a client of workload '{1}' does {2}", "负载为 '{1}' 的客户端只能执行 {2}"],
  ["{1} is appended to '{2}' a second time; each element goes in once", "{1} 第二次追加到 '{2}'；每个元素只能追加一次"],
  ["no node takes it: {1}; {2}", "没有节点会接受：{1}；{2}"],
  [
    "a key has up to {1} characters, a text up to {2}, and no half ones",
    "键最多 {1} 个字符，文本最多 {2} 个，且不能含有半个字符",
  ],
  [
    "a scan has from 1 to {1} registers, others up to {2} keys or steps; amounts begin with 1",
    "一次扫描为 1 到 {1} 个寄存器，其他操作最多 {2} 个键或步骤；金额至少为 1",
  ],
  [
    "load.rate: {1} operations in warmUp and duration; a run has up to {2}",
    "load.rate：warmUp 和 duration 期间共 {1} 个操作；一次运行最多 {2} 个",
  ],
  ["load.changes: the moments must be in order", "load.changes：各时刻必须按先后顺序排列"],
  [
    "load.keys: {1} values of {2} bytes take {3} bytes; a database has up to {4}",
    "load.keys：{1} 个 {2} 字节的值共 {3} 字节；一个数据库最多 {4} 字节",
  ],
  [
    "load.duration: with warmUp and retry it takes {1} s, and limit is {2} s",
    "load.duration：加上 warmUp 和 retry 共 {1} s，而 limit 为 {2} s",
  ],
  ["a client cannot be called '{1}': {2} has that machine", "客户端不能命名为 '{1}'：{2} 中已有同名机器"],

  // Runs that cannot be reproduced.
  [
    "the scenario draws another plan each time: it must use nothing but its random streams",
    "场景每次生成的计划都不同：随机数只能来自它自己的随机流",
  ],
  [
    "two more runs on one thread were the same: look for what differs between threads",
    "在同一线程上再运行两次，结果相同：请检查线程之间有何不同",
  ],
  ["two runs part at event {1}: {2} | {3}", "两次运行从事件 {1} 开始不同：{2} | {3}"],

  // Text that is no history.
  ["the file is empty", "文件为空"],
  ["the first {1} characters are blank", "前 {1} 个字符都是空白"],
  [
    "unknown format: {1}; expected JSON, EDN, a Jepsen log, or CSV whose first line names the columns, such as process, type, f, key and value",
    "格式未知：{1}；应为 JSON、EDN、Jepsen 日志，或首行写明列名（例如 process、type、f、key 和 value）的 CSV",
  ],
  [
    "no line names the columns: add one above the first that says what they are, such as {1}",
    "没有任何一行写明列名：请在第一行之上加一行，说明各列是什么，例如 {1}",
  ],
  ["the fields have no names: print them with %+v, or as JSON", "字段没有名称：请用 %+v 或以 JSON 输出"],
  [
    "the operations are lists, whose parts have no names: write each as a map with process, type, f and value",
    "各操作是列表，其中各项没有名称：请把每个操作写成含有 process、type、f 和 value 的 map",
  ],
  [
    "{1} is the address {2}: print what it points to, such as in JSON",
    "{1} 是地址 {2}：请输出它所指向的内容，例如以 JSON 输出",
  ],
  ["two columns are called {1}: give one of them another name", "有两列都叫 {1}：请给其中一列改名"],
  ["a list that contains the separator must be in quotes", "含有分隔符的列表必须加引号"],
  [
    "this line is not valid UTF-8: save the file as UTF-8, or convert it with iconv",
    "该行不是有效的 UTF-8：请将文件另存为 UTF-8，或用 iconv 转换",
  ],
  ["the line is longer than {1} characters", "该行超过 {1} 个字符"],
  ["the value that begins here is not closed within {1} characters: {2}", "从此处开始的值在 {1} 个字符内没有结束：{2}"],
  [
    "the file ends inside this value: {1}; if the recording was cut off, remove it",
    "文件在这个值的中间结束：{1}；如果记录中途中断，请删去这个值",
  ],
  [
    "the file ends before the list is closed; if the recording was cut off, add the bracket",
    "列表尚未结束，文件就结束了；如果记录中途中断，请补上括号",
  ],
  ["there is more text after the end of the list", "列表结束之后还有内容"],
  ["{1} has no matching opening bracket", "{1} 没有对应的左括号"],
  ["not JSON: {1}", "不是 JSON：{1}"],

  // EDN.
  ["not EDN: {1}: {2}", "不是 EDN：{1}：{2}"],
  ["unexpected second value", "多出一个值"],
  ["{1} must be followed by a value", "{1} 之后应有一个值"],
  ["{1} does not match the opening bracket", "{1} 与左括号不匹配"],
  ["key {1} has no value", "键 {1} 没有值"],
  ["key {1}", "键 {1}"],
  ["this operation is garbled: {1}; repair the line, or remove it", "该操作已损坏：{1}；请修复或删除这一行"],
  ["a map contains the key {1} twice", "同一个 map 中键 {1} 出现了两次"],
  ["nested more than {1} levels deep", "嵌套超过 {1} 层"],
  ["{1} is missing at the end", "末尾缺少 {1}"],
  ["# must be followed by a tag", "# 之后应有标签"],
  [": must be followed by a name", ": 之后应有名称"],
  ["\\ must be followed by a character", "\\ 之后应有一个字符"],
  ["unknown character \\{1}", "未知字符 \\{1}"],
  ['" is missing at the end', '末尾缺少 "'],
  ["unknown escape sequence \\{1}", "未知的转义序列 \\{1}"],
  ["{1} is not a number", "{1} 不是数字"],

  // Entries of a history.
  [
    ":{1} is not a type of operation; expected :invoke, :ok, :fail or :info",
    ":{1} 不是操作的类型；应为 :invoke、:ok、:fail 或 :info",
  ],
  [":{1} must be followed by a function such as :read, not by '{2}'", ":{1} 之后应是 :read 之类的函数，而不是 '{2}'"],
  [
    "expected an operation: a map with type, f, process and value",
    "此处应为一个操作：含有 type、f、process 和 value 的 map",
  ],
  ["{1} is missing; expected {2}", "缺少 {1}；应为{2}"],
  [
    "type is missing; expected invoke, ok, fail or info, or the times at which the operation began and ended, whose fields --columns start=NAME,end=NAME can name",
    "缺少 type；应为 invoke、ok、fail 或 info，或者写明操作开始和结束的时间；可用 --columns start=NAME,end=NAME 指定这些字段",
  ],
  ["'{1}' is not one of {2}", "'{1}' 不是 {2} 之一"],
  [
    "{1} is empty: write the time at which the operation began, or any earlier time",
    "{1} 为空：请填写操作开始的时间，或任何更早的时间",
  ],
  [
    "no operation: expected fields such as process, f, key and value, but there are {1}; --columns can name them, such as --columns value=NAME",
    "不是操作：应有 process、f、key 和 value 之类的字段，现有的却是 {1}；可用 --columns 指定，例如 --columns value=NAME",
  ],
  ["{1} is {2}; expected {3}", "{1} 是 {2}；应为{3}"],
  ["invoke, ok, fail or info", " invoke、ok、fail 或 info"],
  ["the name of a function, such as read", "函数名，例如 read"],
  ["a whole number or a name", "整数或名称"],
  [
    "nanoseconds, as a number, or a date such as 2024-05-06T07:08:09Z",
    "以数字表示的纳秒，或日期，例如 2024-05-06T07:08:09Z",
  ],
  ["a name", "名称"],
  ["a number", "数字"],
  ["a list", "列表"],
  ["a map", "map"],
  ["{1} is not exact: write integers beyond 2^53 as text", "{1} 不精确：超过 2^53 的整数请写成文本"],
  [
    "the input is {1}; expected Op ({2}, or 0, 1, 2), Key and Value. Go leaves out fields whose names begin with a small letter",
    "输入是 {1}；应有 Op（{2}，或 0、1、2）、Key 和 Value。Go 会略去名称以小写字母开头的字段",
  ],
  [
    "Call and Return must be times, and ClientId a number or a name",
    "Call 和 Return 应为时间，ClientId 应为数字或名称",
  ],
  [
    "{1} and {2} may have different units: write the time at which the operation ended, too, or name its field with --columns end=NAME",
    "{1} 和 {2} 的单位可能不同：请同时写明操作结束的时间，或用 --columns end=NAME 指定其字段",
  ],
  [
    "{1} and {2} have different units: write both times in the same one",
    "{1} 和 {2} 的单位不同：请让两个时间使用同一单位",
  ],
  [
    "the read has no value, but {1} {2}: call this field result if the read found it, and otherwise status",
    "该读取没有值，却有 {1} {2}：如果这是读到的值，请将该字段命名为 result，否则命名为 status",
  ],
  [
    "the read returned the text {1}, which nobody wrote: write what it found, or null, or name the initial value with --init",
    "读到的是文本 {1}，而没有操作写入过它：请写读到的值，没有读到则写 null；如果它是初始值，请用 --init 指定",
  ],
  ["no operation has a field called {1}, which --columns names", "没有任何操作含有 --columns 指定的字段 {1}"],
  [
    "this {1} names no process, unlike other operations, so it was left out: give it one, or remove it",
    "该 {1} 没有进程号，而其他操作有，因此被略去：请补上进程号，或删除该记录",
  ],
  [
    "this {1} has another form than the other operations, so it was left out: write it like them, or remove it",
    "该 {1} 的格式与其他操作不同，因此被略去：请按其他操作的格式书写，或删除该记录",
  ],
  [
    "this operation stands above the names of the columns: move them to the top",
    "该操作位于列名之前：请把列名移到第一行",
  ],
  [
    "the operation has a result, but no end after its start: correct the time, or remove the result",
    "该操作有返回值，却没有晚于开始时间的结束时间：请更正时间，或删除返回值",
  ],
  [
    "the read returned {1}, which nobody wrote: if it is the initial value, name it with --init, and otherwise add --init null",
    "读到的 {1} 没有任何人写过：如果它是初始值，请用 --init 指定，否则请加上 --init null",
  ],
  [
    "{1} returned {2}, which may show a violation that model {3} cannot see: add --results ignore to leave such results out",
    "{1} 返回了 {2}，其中可能有模型 {3} 发现不了的违例：如要忽略这类返回值，请加上 --results ignore",
  ],
  [
    "{1} returned {2}, and the history is invalid if such results tell what the object held: if so, add --results check, and otherwise --results ignore",
    "{1} 返回了 {2}；如果这类返回值反映对象当时的值，则历史存在违例：确实如此请加上 --results check，否则加上 --results ignore",
  ],
  [
    "a scan is invoked with {from, limit}, and returns [[key, value], ...] with texts as keys",
    "scan 的参数应为 {from, limit}，返回值应为 [[key, value], ...]，其中键是文本",
  ],
  [
    "this {1} is not as faultline replay --history writes it: choose another model",
    "该 {1} 与 faultline replay --history 导出的格式不符：请选择其他模型",
  ],
  [
    "a g-counter only grows: use --model pn-counter for negative adds",
    "g-counter 只增不减：含负数的 add 请使用 --model pn-counter",
  ],
  ["{1} needs a whole number, but has {2}", "{1} 的值应为整数，实际为 {2}"],
  ["cannot be checked on a key that is appended to", "无法在有 append 的键上检查"],
  [
    "process {1} has a name, and others have numbers, so its operations were left out: give it a number",
    "进程 {1} 用的是名称，而其他进程用的是数字，因此它的操作被略去：请为它指定一个数字",
  ],
  [
    "the read returned a map, but no map was written: write only the value that it found",
    "读到的是 map，而没有操作写入过 map：请只写读到的值",
  ],
  [
    "no read has a result in a known field: if {1} holds it, add --columns result={2}, and otherwise give reads a result of null",
    "没有读取在已知字段中写明结果：如果结果在 {1} 中，请加上 --columns result={2}；否则请为读取写明结果 null",
  ],
  [
    "{1} has no value in a known field: if {2} holds it, add --columns value={3}",
    "{1} 在已知字段中没有值：如果值在 {2} 中，请加上 --columns value={3}",
  ],
  [
    "the history is invalid if all operations took effect, but {1} may say that some did not: if so, add --columns success={2}, and otherwise --columns success=none",
    "如果所有操作都已生效，则该历史不通过；但 {1} 可能表示有些操作没有生效：如果是，请加上 --columns success={2}，否则加上 --columns success=none",
  ],
  [
    "the history is invalid if all operations are of one object, but {1} may tell several apart: if so, add --columns key={2}, and otherwise --columns key=none",
    "如果所有操作都针对同一个对象，则该历史不通过；但 {1} 可能用来区分多个对象：如果是，请加上 --columns key={2}，否则加上 --columns key=none",
  ],
  ["status is {1}; expected ok, or the reason of a failure", "status 是 {1}；应为 ok 或失败的原因"],
  ["{1} may stand for several values: export the column as text", "{1} 可能代表多个值：请将该列以文本形式导出"],
  [
    "this is a watch of etcd, which no model judges: check operations.json instead",
    "这是 etcd 的 watch 记录，没有模型能判定它：请改为检查 operations.json",
  ],
  ["an operation of etcd's robustness tests in an unknown form: {1}", "这是 etcd 健壮性测试的操作，但格式未知：{1}"],
  ["no open call has the Id {1}", "没有 Id 为 {1} 的未返回调用"],
  [
    "by its {1}, process {2} invoked this operation before its previous one: give each client its own process if files were joined, or leave out the {3} if the order of the lines counts",
    "从{1}看，进程 {2} 发起此操作早于它的上一个操作：若由多个文件拼接而成，请为每个客户端使用不同的进程号；若以行的先后顺序为准，请去掉{3}",
  ],
  ["time", "时间"],
  ["index", "序号"],
  [
    "the index begins again here: files were joined, and without times nothing gives the order of their operations",
    "序号在此处重新开始：这是由多个文件拼接而成的，而没有时间就无法确定各操作的先后",
  ],
  [
    "function {1} has another namespace than those before it: leave the functions of all but one object out with --skip",
    "函数 {1} 的命名空间与之前的函数不同：请用 --skip 略过其他对象的函数，只保留一个对象",
  ],
  [
    "{1} was invoked with {2} and returned {3}: write a key in the field key",
    "{1} 发起时的值是 {2}，返回的却是 {3}：请把键写在字段 key 中",
  ],
  ["no entry names its process, which {1} needs", "没有条目写明进程，而 {1} 需要它"],
  [
    "process {1} has too many digits for a number, and others have fewer: give each client a shorter number",
    "进程 {1} 的位数过多，不能作为数字，而其他进程的位数较少：请为每个客户端使用更短的数字",
  ],
  ["the entry has a process, unlike the entries before it", "该条目写明了进程，而之前的条目都没有"],
  ["the operation has a key, unlike the operations before it", "该操作写明了键，而之前的操作都没有"],
  ["the operation has no key, unlike the operations before it", "该操作没有写明键，而之前的操作都有"],
  ["the entry has no time, unlike the entries before it", "该条目没有时间，而之前的条目都有"],
  ["the entry has a time, unlike the entries before it", "该条目有时间，而之前的条目都没有"],
  [
    "the value is a pair of a key and nil, as written by Jepsen's independent: use --keyed for this history",
    "该值是由键和 nil 组成的二元组，即 Jepsen 的 independent 的写法：请对此历史使用 --keyed",
  ],
  [
    "the value of {1} is not a pair of a key and a value, which --keyed requires",
    "{1} 的值不是由键和值组成的二元组，而 --keyed 要求如此",
  ],
  [
    "key {1} is text here, and was no text before: are they one key?",
    "键 {1} 在此处是文本，之前却不是：它们是同一个键吗？",
  ],
  [
    "key {1} is no text here, and was text before: are they one key?",
    "键 {1} 在此处不是文本，之前却是：它们是同一个键吗？",
  ],
  [
    "{1} equal operations are open, and without a process it is unclear which of them completes here",
    "有 {1} 个相同的操作尚未完成；没有进程字段，无法判断此处完成的是哪一个",
  ],
  ["process {1} completes an operation that it has not invoked", "进程 {1} 完成了一个它没有发起过的操作"],
  [
    "process {1} invokes an operation before its previous one has completed; an operation without an answer must complete as info, and those that a client runs at once need a process each, such as their id with --columns process=id",
    "进程 {1} 的上一个操作尚未完成，就发起了新的操作；没有得到响应的操作应以 info 完成，而同一客户端同时运行的操作应各有自己的进程，例如用 --columns process=id 指定其 id",
  ],
  [
    "the read asked for key {1}, but its result {2} names another key; write results as [key value]",
    "该读取请求的是键 {1}，但其结果 {2} 指明的是另一个键；请把结果写成 [键 值]",
  ],
  [
    "the result of this read may be a pair of a key and a value, or a list of two elements, as on line {1}; write results as [key value]",
    "该读取的结果可能是由键和值组成的二元组，也可能如第 {1} 行那样是含两个元素的列表；请把结果写成 [键 值]",
  ],
  ["process {1} completes {2} of key {3}, but invoked it for {4}", "进程 {1} 完成的是键 {3} 上的 {2}，发起时却针对{4}"],
  [
    "the trace has no keys: run trace_analyzer without -no_key",
    "该轨迹没有键：请在运行 trace_analyzer 时不要使用 -no_key",
  ],
  ["no key", "无键"],
  ["process {1} completes {2}, but invoked {3}", "进程 {1} 完成的是 {2}，发起的却是 {3}"],
  [
    "the ok of {1} has the value {2}, but its invocation has {3}: repeat the value or leave it out",
    "{1} 的 ok 记录的值是 {2}，而发起时的值是 {3}：请重复原值，或省略该值",
  ],

  // Values that do not fit the model.
  ["{1}: operation {2} ({3}): {4}", "{1}：操作 {2}（{3}）：{4}"],
  ["harms are found only with these models: {1}", "只有以下模型能找出数据所受的损害：{1}"],
  ["model {1} does not support '{2}', only {3}", "模型 {1} 不支持 '{2}'，只支持 {3}"],
  [
    "{1}: rename it if it is one of these; --skip {2} leaves it out, which is right only if no read depends on it",
    "{1}：如果它是其中之一，请改名；--skip {2} 可略过它，但仅当没有读取依赖于它时才正确",
  ],
  ["{1}; these models support all functions of the history: {2}", "{1}；以下模型支持该历史中的所有函数：{2}"],
  [
    "the transaction has the key {1}, and others have {2}: are they one key?",
    "该事务的键是 {1}，而其他事务的是 {2}：它们是同一个键吗？",
  ],
  ["unknown function; expected one of {1}", "未知函数；应为 {1} 之一"],
  ["the initial value must be a list", "初始值应为列表"],
  ["the initial value must be a whole number", "初始值应为整数"],
  ["the initial value must be true or false", "初始值应为 true 或 false"],
  ["the initial value must be an object of values by key", "初始值应为按键列出各个值的对象"],
  ["the initial value must be a string where values are appended to", "有追加操作时，初始值应为字符串"],
  ["has no value", "没有值"],
  ["needs a number", "需要数字"],
  ["needs a whole number", "需要整数"],
  ["needs a list", "需要列表"],
  ["needs a pair [from, to]", "需要二元组 [旧值, 新值]"],
  ["needs a string where values are appended to", "有追加操作时，值应为字符串"],
  ['needs a list of ["r" or "w", key, value]', '需要由 ["r" 或 "w", 键, 值] 组成的列表'],
  [
    "needs a list of [f, key, value], or an object of values by key",
    "需要由 [f, 键, 值] 组成的列表，或按键列出各个值的对象",
  ],
  ["{1} does not contain account balances", "{1} 中没有账户余额"],
  [
    "{1} is not a pair of an account and its balance; expected {account: balance}, [[account, balance], ...] or [balance, ...]",
    "{1} 不是由账户和余额组成的二元组；应为 {账户: 余额}、[[账户, 余额], ...] 或 [余额, ...]",
  ],
  [
    "the balance of account {1} is the text {2}: write balances as numbers",
    "账户 {1} 的余额是文本 {2}：请把余额写成数字",
  ],
  ["{1} is written to {2} twice, or is its initial value", "{1} 被两次写入 {2}，或就是它的初始值"],
  [
    "{1} is written to {2} twice, so reads cannot show which write they saw",
    "{1} 被两次写入 {2}，因此无法从读取判断看到的是哪一次写入",
  ],
  [
    "{1} is appended to {2} twice, so reads cannot show which append they saw",
    "{1} 被两次追加到 {2}，因此无法从读取判断看到的是哪一次追加",
  ],
  ["{1} is written twice, but each key may be written only once", "{1} 被写入了两次，而每个键只能写入一次"],
  ["a write must have exactly one key and no other step", "一次写入应恰好有一个键，且没有其他步骤"],
  ["a read must not contain a step with {1}", "读取中不能有 {1} 步骤"],
  ["{1} is not a valid value for {2}", "{1} 不是 {2} 的有效值"],
  ["the read returned {1} keys, not {2}", "该读取返回了 {1} 个键，而不是 {2} 个"],
  [
    "the read returned {1}, but {2} was written: write and read values of one type",
    "读到的是 {1}，写入的却是 {2}：请让写入和读取的值类型一致",
  ],
  ["a read of a set returned {1}, which is not a list", "读取集合返回了 {1}，而它不是列表"],
  ["a read of a list returned {1}, which is not a list", "读取列表返回了 {1}，而它不是列表"],
  ["{1} is written twice", "{1} 被写入了两次"],
  ["the read returned {1}, which is not a list", "该读取返回了 {1}，而它不是列表"],
  ["a drain returned {1}, which is not a list", "drain 返回了 {1}，而它不是列表"],
  [
    "a list is appended to and read, never written; the model rw-register is for registers",
    "列表只能追加和读取，不能写入；寄存器请使用模型 rw-register",
  ],
  ["a register is written and read, never appended to", "寄存器只能写入和读取，不能追加"],
  ["a transaction needs a list of [f, key, value]", "事务需要由 [f, 键, 值] 组成的列表"],
  ["{1} is not a step [f, key, value] of a transaction", "{1} 不是事务的步骤 [f, 键, 值]"],
  ["a generate completed as ok without an id", "generate 以 ok 完成，却没有 ID"],
  ["{1} needs a list of [send, key, value] and [poll]", "{1} 需要由 [send, 键, 值] 和 [poll] 组成的列表"],
  ["{1} is neither [send, key, value] nor [poll]", "{1} 既不是 [send, 键, 值]，也不是 [poll]"],
  [
    "{1} is not what a poll returns: {key: [[offset, value], ...]}",
    "{1} 不是 poll 的返回格式：{键: [[offset, 值], ...]}",
  ],

  // Recorded traces.
  ["the trace has no operations", "该文件中没有操作"],
  ["the trace has more than {1} operations; cut it, or allow more", "操作超过 {1} 个；请截短文件，或放宽上限"],
  [
    "time is {1}, whose unit cannot be told from its size: name it with --unit ns, 100ns, us, ms or s",
    "时间为 {1}，无法从数值判断单位：请用 --unit 指定 ns、100ns、us、ms 或 s",
  ],
  ["the trace lasts longer than 104 days; is the unit of its times right?", "操作历时超过 104 天；时间单位是否正确？"],
  ["a speed-up is a whole number of at least 1, not {1}", "倍速应为不小于 1 的整数，而不是 {1}"],
  [
    "there are {1} fields, but {2} columns; is a separator not in quotes?",
    "有 {1} 个字段，却只有 {2} 列；是否有分隔符没有加引号？",
  ],
  [
    "no column {1} for {2}; there are: {3}; --columns {4}=NAME can name it",
    "没有用作 {2} 的列 {1}；现有的列：{3}；可用 --columns {4}=NAME 指定",
  ],
  ["{1}; if all operations are reads, add a column that says so", "{1}；如果所有操作都是读取，请加上一列写明这一点"],
  [
    "no line names the columns: add one above the first, such as {1}",
    "没有任何一行写明列名：请在第一行之上加一行，例如 {1}",
  ],
  [
    "time is {1}, which has lost digits: export the column as text",
    "time 是 {1}，已经丢失了数位：请将该列以文本形式导出",
  ],
  ["time is {1}, after midnight: add the date to all times", "time 是 {1}，已过午夜：请为所有时间加上日期"],
  ["value size may be {1} or {2}: write it with digits only", "value size 可能是 {1}，也可能是 {2}：请只用数字书写"],
  [
    "time is {1}, and in milliseconds the whole trace would last only {2} ms: name the unit with --unit d for the day numbers of a spreadsheet, or with --unit s or ms",
    "time 是 {1}，若按毫秒计，全部记录只持续 {2} ms：如果这是电子表格的日期序号，请指定 --unit d，否则请指定 --unit s 或 ms",
  ],
  ["there is text after the closing quote of a field", "字段在右引号之后还有内容"],
  ["a field in quotes has no closing quote", "加了引号的字段缺少右引号"],
  ["the list is not closed; is the file cut off?", "列表没有结束；文件是否不完整？"],
  ["not JSON; each line must be one whole object", "不是 JSON；每行应为一个完整的对象"],
  ["the line is not a JSON object", "该行不是 JSON 对象"],
  [
    "key is {1}, which may stand for several keys: export the column as text",
    "键是 {1}，可能代表多个键：请将该列导出为文本",
  ],
  [
    "key {1} is a number on some lines and text on others: are they one key?",
    "键 {1} 在有些行是数字，在有些行是文本：它们是同一个键吗？",
  ],
  [
    "key is {1}, which may stand for several keys; write such numbers as text",
    "键是 {1}，可能对应多个不同的键；这样的数字请写成文本",
  ],
  ["{1} is neither text nor a number", "{1} 既不是文本，也不是数字"],
  [
    "time is {1}, but must be a decimal number of {2}, or a date such as 2026-03-24 10:00:01.250",
    "time 是 {1}，但应为以 {2} 为单位的十进制数，或形如 2026-03-24 10:00:01.250 的日期",
  ],
  [
    "the last line has fewer fields than others: remove it if it was cut off",
    "最后一行的字段比其他行少：如果它被截断了，请删去",
  ],
  [
    "the last line seems to be cut off: remove it, or add a line break if it is whole",
    "最后一行似乎被截断了：请删去该行；如果它是完整的，请在行尾加上换行符",
  ],
  ["operation is {1}, but must be one of {2}", "operation 是 {1}，但应为以下之一：{2}"],
  ["key is {1}, but must be text of 1 to {2} characters", "key 是 {1}，但应为 1 到 {2} 个字符的文本"],
  ["{1} is {2}, but must be a whole number from {3} to {4}", "{1}是 {2}，但应为 {3} 到 {4} 之间的整数"],
  ["the number of operations is {1}, but must be a whole number", "操作数是 {1}，但应为整数"],
  ["the number of keys", "键的数量"],
  ["value size", "值的大小"],
  ["missing (--columns can name its field)", "空缺（可用 --columns 指定其字段）"],
  [
    "this is a history of what clients saw: faultline check judges it",
    "这是客户端所见的历史：请用 faultline check 检查",
  ],
  ["output of redis-cli monitor", "redis-cli monitor 的输出"],
  ["a log of memcached", "memcached 的日志"],
  ["a table by columns, as pandas writes JSON by default", "按列写成的表格，pandas 默认这样写 JSON"],
  ["output of YCSB's basic database", "YCSB 的 basic 数据库的输出"],
  ["one of Meta's CDN traces", "Meta 的 CDN 轨迹"],
  ["one of IBM's object store traces", "IBM 的对象存储轨迹"],
  ["this is {1}: convert it to CSV first, as docs/workloads.md shows", "这是 {1}：请先按 docs/workloads.md 转换为 CSV"],
  ["the line has another format than the first one", "该行与第一行格式不同"],
]);

/** Returns a sentence in a language. */
export function translated(sentence: Translatable, language: Language): string {
  if (language === "en") return formatMessage(sentence);
  return formatMessage(sentence, (template) => contentErrorsChinese.get(template) ?? template);
}
