/** What a crash test of a library says in Simplified Chinese, by the English template. */
export const crashTestChinese: readonly (readonly [string, string])[] = [
  // The failure.
  ["after {1}, {2}: {3}", "{1}后，{2}：{3}"],
  ["the process was killed", "进程被杀"],
  ["a power loss", "断电"],
  ["an I/O error", "出现 I/O 错误"],
  ["the disk was full", "磁盘已满"],
  ["{1} and a power loss", "{1}并断电"],
  ["{1} and the process was killed", "{1}且进程被杀"],
  ["the library found {1}, which had not been saved yet", "库读到 {1}，而此时它尚未保存"],
  ["the library went on and saved {1} instead of {2}", "库继续运行，保存了 {1}，而正常情况下应为 {2}"],
  ["saved data is lost", "已保存的数据丢失"],
  ["data is damaged", "数据损坏"],
  ["the library failed: {1}", "库出错：{1}"],
  ["the library found {1}, which was never saved", "库读到 {1}，而它从未保存过"],
  ["{1} had been saved, but the library found {2}", "{1} 已经保存，库却读到 {2}"],
  ["{1} had been safe before, but the library found {2}", "{1} 此前已经安全，库却读到 {2}"],
  ['the error "{1}"', "错误“{1}”"],
  ["the library hangs", "库卡住了"],
  ["after {1} seconds, it has neither succeeded nor failed", "{1} 秒之后，它既没有成功，也没有报错"],
  [
    "pass on the error of this call: reject the promise, or call the callback.",
    "请把这次调用的错误传出去：拒绝 promise，或调用回调函数。",
  ],
  ["The workload runs a second time, on the files that it has left:", "workload 在它留下的文件上再次运行："],
  [
    "the library found {1}, as if the first run had saved nothing; without the error, it finds {2}",
    "库读到了 {1}，就像第一次运行什么都没有保存一样；没有这个错误时，它读到的是 {2}",
  ],
  [
    "the workload fails on the files that it has left, so read errors at a later opening were not tried",
    "workload 无法在它留下的文件上再次运行，因此没有尝试再次打开时的读错误",
  ],
  ["it never ends", "它一直没有结束"],

  // The calls that led to it.
  ["… {1} earlier calls", "……此前有 {1} 次调用"],
  ["saved {1}", "已保存 {1}"],
  ["create {1}", "创建 {1}"],
  ["delete {1}", "删除 {1}"],
  ["make the folder {1}", "创建文件夹 {1}"],
  ["delete the folder {1}", "删除文件夹 {1}"],
  ["sync {1}", "fsync {1}"],
  ["rename {1} to {2}", "将 {1} 重命名为 {2}"],
  ["link {1} to {2}", "创建链接 {1}，指向 {2}"],
  ["empty {1}", "清空 {1}"],
  ["cut {1} to {2} bytes", "将 {1} 截短为 {2} 字节"],
  ["write {1} to {2}", "写入 {1}到 {2}"],
  ["write {1} at {2} to {3}", "从位置 {2} 起写入 {1}到 {3}"],
  ["1 byte", "1 字节"],
  ["{1} bytes", "{1} 字节"],
  ["only {1} bytes fit on the disk", "磁盘只能容纳 {1} 字节"],
  ["fails with an I/O error", "失败：I/O 错误"],
  ["fails: the disk is full", "失败：磁盘已满"],
  ["the power fails", "断电"],
  ["the process is killed", "进程被杀"],
  ["check begins to recover, and at its call {1}, {2}", "check 开始恢复，在它的第 {1} 次调用处{2}"],
  ["check recovers, and the workload runs again", "check 完成恢复，workload 再次运行"],
  ["After the workload, the library is opened again:", "workload 结束后重新打开库："],
  ["a while later, all of this has reached the disk", "一段时间后，以上更改都已落盘"],
  ["cut off after {1} bytes", "只写入了前 {1} 字节"],
  ["open {1}", "打开 {1}"],
  ["read {1}", "读取 {1}"],
  ["close {1}", "关闭 {1}"],
  ["set the mode of {1} to {2}", "将 {1} 的权限设为 {2}"],

  // What was left.
  ["Of what was not synced, the disk had:", "在尚未 fsync 的更改中，磁盘上有："],
  ["{1} of {2} bytes long", "{2} 字节中只有 {1} 字节"],
  ["bytes {1} to {2} are not what was written", "第 {1} 到 {2} 字节不是写入的内容"],
  ["still has the mode {1}", "权限仍为 {1}"],
  ["kept: {1} more", "保留：另有 {1} 项"],
  ["The library found:", "库看到的文件："],
  ["an empty folder", "空文件夹"],
  ["0 bytes", "0 字节"],
  ["{1} bytes: {2}", "{1} 字节：{2}"],
  ["… and {1} more", "……另有 {1} 个"],
  ["the folder", "测试文件夹"],

  // What to do.
  ["To fix this, {1}", "解决办法：{1}"],
  ["sync {1} before renaming it to {2}.", "先对 {1} 执行 fsync，再将它重命名为 {2}。"],
  ["sync {1} after writing it, before reporting the save as done.", "写入 {1} 之后先执行 fsync，再报告保存成功。"],
  ["write to a new file, sync it, and rename it to {1}.", "写入新文件，对它执行 fsync，再将它重命名为 {1}。"],
  ["rename the new file over {1} instead of deleting it first.", "不要先删除 {1}；用重命名让新文件直接取代它。"],
  ["sync {1} after {2}: open it, and call sync() on it.", "{2}之后，对{1}执行 fsync：打开它，并调用它的 sync()。"],
  ["the folder {1}", "文件夹 {1} "],
  ["the rename", "重命名"],
  ["creating a file", "创建文件"],
  ["deleting a file", "删除文件"],
  [
    "let the save fail if a sync fails: the system may never write the data, even if a later sync succeeds.",
    "fsync 失败时，保存也应报告失败：即使之后的 fsync 成功，系统也可能不再写入这些数据。",
  ],
  [
    "check how many bytes write() has taken, and write the rest, or use writeFile().",
    "检查 write() 实际写入了多少字节，并写入剩余部分；或改用 writeFile()。",
  ],
  [
    "write to a new file, and replace the old one only when all calls have succeeded.",
    "写入新文件，所有调用都成功之后再取代旧文件。",
  ],
  ["report the save as done only when all its calls have ended.", "等本次保存的所有调用都结束，再报告保存成功。"],
  [
    "wait for the sync of {1} before reporting the save as done: it comes only afterwards.",
    "等 {1} 的 fsync 完成再报告保存成功：目前 fsync 发生在报告之后。",
  ],
  ["wait for the sync of {1} before renaming it to {2}.", "等 {1} 的 fsync 完成，再将它重命名为 {2}。"],
  [
    "give each record a checksum, and drop an incomplete last record when opening.",
    "给每条记录加校验和，打开时丢弃末尾不完整的记录。",
  ],
  [
    "when opening, remove what a crash has left, such as an incomplete last record.",
    "打开时清理崩溃留下的内容，例如末尾不完整的记录。",
  ],
  [
    "pass on the error when {1} cannot be read: only ENOENT means that there is no data.",
    "读取 {1} 失败时应向上报错：只有 ENOENT 才表示没有数据。",
  ],
  [
    "after a short write, go on with the bytes that are left, at their place in the file.",
    "write() 只写入一部分时，应从对应的文件位置继续写入剩余字节。",
  ],
  [
    "let the save fail if the rename fails, and leave the old file alone.",
    "重命名失败时应报告保存失败，不要改动旧文件。",
  ],
  [
    "let the save fail when this call fails: the library ignores the error and goes on.",
    "这次调用失败时应报告保存失败：目前库忽略了错误并继续运行。",
  ],
  ["after a failed write, cut {1} back to its last complete record.", "写入失败后，将 {1} 截断到最后一条完整记录。"],
  ['To repeat only this case, add the option only: "{1}".', '只重复这一种情况：添加选项 only: "{1}"。'],
  ["({1} calls, {2} disk states, {3} of them different)", "（{1} 次调用，{2} 种磁盘状态，其中 {3} 种互不相同）"],

  // Tests that cannot tell.
  ["the setup failed", "setup 失败"],
  ["the workload failed, although nothing was wrong with the disk", "磁盘没有任何问题，workload 却失败了"],
  ["the workload changed nothing in its folder", "workload 没有改变测试文件夹中的任何内容"],
  [
    "the workload never called saved(): call it with the saved value after each save",
    "workload 从未调用 saved()：请在每次保存之后调用它，并传入所保存的值",
  ],
  ["the workload ended with saved({1})", "workload 最后调用了 saved({1})"],
  ["{1}, but check failed, without any crash", "{1}，但没有任何崩溃，check 却失败了"],
  ["{1}, but check returned {2}, without any crash", "{1}，但没有任何崩溃，check 却返回了 {2}"],
  [
    "check found saved data in the untouched folder: the library keeps it in memory.",
    "check 在未使用过的文件夹中读到了已保存的数据：库把数据留在了内存中。",
  ],
  [
    "check found saved data without reading it: the library keeps it in memory.",
    "check 没有读文件就得到了已保存的数据：库把数据留在了内存中。",
  ],
  [
    "The library keeps an instance or data for each path in memory, which a real restart would lose.",
    "库在内存中按路径缓存了实例或数据，而真正的重启会清空它们。",
  ],
  [
    "Load the library anew in workload and in check, for example with vi.resetModules() and import().",
    "请在 workload 和 check 中重新加载库，例如使用 vi.resetModules() 和 import()。",
  ],
  [
    "every saved value is {1}, so the loss of a later save would not show",
    "每次保存的值都是 {1}：即使丢了后来保存的数据也无法发现",
  ],
  [
    "every saved value is {1}, which check also returns for an empty folder: no loss would show",
    "每次保存的值都是 {1}，check 对空文件夹也返回这个值：即使丢了数据也无法发现",
  ],
  [
    "Pass what was saved to saved(), and return what was read from check, both as plain data.",
    "请把保存的内容传给 saved()，并让 check 返回读到的内容，两者都用普通数据表示。",
  ],
  ["the library does a part of its work where the test cannot see it:", "库的一部分工作不在测试的观察范围内："],
  [
    "Let it work in the thread of the test, if it has an option for that.",
    "如果库有相应选项，请让它在测试所在的线程中工作。",
  ],
  [
    "{1} of {2} faults did not strike: the library makes other calls when it runs again",
    "{2} 次故障注入中有 {1} 次未触发：库再次运行时发出了不同的调用",
  ],
  [
    "The workload must do the same in every run: let it start from nothing but its folder.",
    "workload 每次运行的行为必须相同：除测试文件夹外，不要依赖任何已有状态。",
  ],
  [
    "crashTest runs on Linux and macOS, not on {1}; on Windows, use WSL",
    "crashTest 支持 Linux 和 macOS，不支持 {1}；在 Windows 上请使用 WSL",
  ],
  ["the temporary folder is another file system, as on many machines", "临时目录位于另一个文件系统，许多机器都是如此"],
  [
    "it sent the test's folder to another thread or program, whose files are not simulated",
    "它把测试文件夹的路径发给了其他线程或程序，而对方的文件操作不在模拟范围内",
  ],
  ["it called fs.{1}(), which is not simulated", "它调用了 fs.{1}()，而该函数不在模拟范围内"],
  ["Possible reasons:", "可能的原因："],
  ["it started a worker thread, whose files are not simulated", "它启动了工作线程，而线程的文件操作不在模拟范围内"],
  ["it started another program, whose files are not simulated", "它启动了其他程序，而该程序的文件操作不在模拟范围内"],
  ["it tried to change {1}, which is outside the test's folder", "它试图更改 {1}，而该路径不在测试文件夹中"],
  [
    "it may have copied functions of node:fs before they were replaced: import faultline/crash first",
    "它可能在 node:fs 的函数被替换之前就保存了这些函数：请最先导入 faultline/crash",
  ],
  [
    "it may use native code, whose files are not simulated: {1}",
    "它可能使用了原生代码，而原生代码的文件操作不在模拟范围内：{1}",
  ],
  [
    'it may keep data in memory when NODE_ENV is "test", as lowdb\'s presets do',
    'NODE_ENV 为 "test" 时，它可能把数据留在内存中，lowdb 的预设就是如此',
  ],
  ['only: "{1}" is no case; copy it from the message of a failure', 'only："{1}" 不是有效的情况；请从失败信息中复制'],
  [
    'only: "{1}" does not exist: the workload makes {2} calls, and may have changed',
    'only："{1}" 不存在：workload 共有 {2} 次调用，可能已经改变',
  ],
  ["'{1}' must be a function", "'{1}' 必须是函数"],
  ["unknown option '{1}'; did you mean '{2}'?", "未知选项 '{1}'；是否想写 '{2}'？"],
  ["unknown option '{1}'; valid: {2}", "未知选项 '{1}'；可用的选项：{2}"],
  ["'{1}' must be {2} or {3}", "'{1}' 必须是 {2} 或 {3}"],
  ["'{1}' must be a whole number from 1", "'{1}' 必须是不小于 1 的整数"],

  // What a test that has passed did not try.
  [
    "a power loss can leave more states than the option states permits: a sample was tried",
    "断电后可能的状态数超过了 states 选项的上限：只测试了其中的抽样",
  ],
  ["long writes were torn at a sample of their page boundaries", "对较长的写入，只抽样测试了部分页边界处的中断"],
  [
    "a sample of {1} of {2} faults was tried, with each kind of call at each call site",
    "从 {2} 种故障中抽样测试了 {1} 种，覆盖每个调用点的每类调用",
  ],
  [
    "check changes files: a sample of these recoveries was crashed too, at least one of each sort",
    "check 会修改文件：对这些恢复过程也抽样注入了崩溃，每类至少一次",
  ],
  ["the workload was resumed after a sample of the crashes", "只在抽样的部分崩溃之后重新运行了 workload"],
  [
    "the library keeps retrying after {1} in {2}: no more such faults were tried",
    "{2} 遇到 {1} 后库一直在重试：未再注入同类故障",
  ],
  [
    "check reads the content of no file, so damaged content would not show",
    "check 没有读取任何文件的内容，因此无法发现内容损坏",
  ],
  [
    "the library was still at work after the workload, which was not tested: let the workload wait for it",
    "workload 结束后库仍在工作，这部分未经测试：请让 workload 等它完成",
  ],
  [
    "nothing was written after the first saved(), so no old data was at risk: save twice, or add a setup",
    "第一次 saved() 之后没有任何写入，因此没有测到旧数据是否会被破坏：请保存两次，或添加 setup",
  ],
  ['only the case "{1}" was tried', '只测试了 "{1}" 这一种情况'],
];
